<!-- Opens a data directory as a new room, or restores it in place after showing what it would replace and what that does to the ensemble. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import type { NamedBytes } from '../../../inspect/data/dataFiles.ts';
  import type { Member, TabServerStatus } from '../../../room/membership/admin.ts';
  import Dialog from '../../base/design/Dialog.svelte';
  import ErrorText from '../../base/design/ErrorText.svelte';
  import FileButton from '../../base/design/FileButton.svelte';
  import Notice from '../../base/design/Notice.svelte';
  import WorkBar from '../../base/scheduling/WorkBar.svelte';
  import { filesOfDrop, filesOfList } from '../../base/util/droppedFiles.ts';
  import { sizeText } from '../../base/util/sizeText.ts';
  import FileReport from './FileReport.svelte';
  import { predictRestoreEffect } from './restoreEffect.ts';
  import { RestoreState } from './restoreState.svelte.ts';
  import type { StorageState } from './storageState.svelte.ts';
  import { sumBytes } from './storedFiles.ts';
  import { zxidText } from '../../../events/text/zxidText.ts';

  interface Props {
    storage: StorageState;
    status: TabServerStatus;
    members: readonly Member[];
    /** The files that the last restore replaced, to undo it. With null, the user chooses files. */
    undoFiles: readonly NamedBytes[] | null;
    onclose: () => void;
  }

  const { storage, status, members, undoFiles, onclose }: Props = $props();

  // svelte-ignore state_referenced_locally (the tab's storage never changes)
  const restore = new RestoreState(storage);
  let shouldStart = $state(true);
  let isDraggedOver = $state(false);

  const plan = $derived(restore.plan);
  const restored = $derived(plan?.started ?? null);
  const comparison = $derived.by(() => {
    if (plan === null || restored === null) return [];
    const { files = [], currentEpoch, acceptedEpoch } = storage.listing ?? {};
    return [
      ['Last zxid', zxidText(status.zxid), zxidText(restored.zxid)],
      ['currentEpoch', currentEpoch ?? 'none', String(restored.currentEpoch)],
      ['acceptedEpoch', acceptedEpoch ?? 'none', String(restored.acceptedEpoch)],
      ['Files', String(files.length), String(plan.fileCount)],
      ['Size', sizeText(sumBytes(files)), sizeText(plan.sizeBytes)],
      ['Znodes', '', String(restored.nodeCount)],
      ['Sessions', '', String(restored.sessionCount)],
    ] as const;
  });

  onMount(() => {
    if (undoFiles !== null) void restore.load(Promise.resolve(undoFiles));
    return () => restore.close();
  });

  function drop(event: DragEvent): void {
    event.preventDefault();
    isDraggedOver = false;
    if (event.dataTransfer !== null) void restore.load(filesOfDrop(event.dataTransfer));
  }

  async function apply(): Promise<void> {
    if (await restore.apply(shouldStart)) onclose();
  }
</script>

{#snippet footer()}
  <label class="check grow">
    <input type="checkbox" bind:checked={shouldStart} data-testid="restore-start" />
    Restart afterwards
  </label>
  <button
    class={['danger', { primary: undoFiles !== null }]}
    disabled={restore.work.running !== null}
    onclick={apply}
    data-testid="restore-apply"
  >
    Stop and replace files
  </button>
{/snippet}

<Dialog
  title={undoFiles === null ? `Restore server ${status.sid}` : 'Undo the restore'}
  isSticky
  footer={restored === null ? undefined : footer}
  {onclose}
>
  {#if undoFiles === null}
    <!-- svelte-ignore a11y_no_static_element_interactions (the button inside does the same by keyboard) -->
    <div
      class={['drop row', { isDraggedOver }]}
      ondragover={(event) => {
        event.preventDefault();
        isDraggedOver = true;
      }}
      ondragleave={() => (isDraggedOver = false)}
      ondrop={drop}
    >
      <p class="muted">
        Drop a data directory from Tabkeeper or Apache ZooKeeper, or a zip of one. Nothing changes
        until you confirm.
      </p>
      <FileButton
        label="Choose files"
        multiple
        testid="restore-files"
        onchoose={(files) => void restore.load(filesOfList(files))}
      />
    </div>
  {/if}
  {#if restore.folders.length > 1}
    <fieldset class="field">
      <legend>These files are from several servers. Choose one:</legend>
      {#each restore.folders as folder, index (folder)}
        <label class="check">
          <input type="radio" name="folder" onchange={() => void restore.selectFolder(index)} />
          <span class="mono" translate="no">{folder || '(top level)'}</span>
        </label>
      {/each}
    </fieldset>
  {/if}
  <WorkBar work={restore.work} countText={sizeText} />
  {#if restore.error !== null}<ErrorText testid="restore-problem">{restore.error}</ErrorText>{/if}
  {#if plan !== null}
    <div class="stack" role="status" data-testid="restore-plan">
      {#if plan.refusal !== null}
        <ErrorText testid="restore-refusal" alert={false}>{plan.refusal}</ErrorText>
      {/if}
      {#if restored !== null}
        {const { kind, isLossy, summary, details } = $derived(
          predictRestoreEffect(restored, status, members),
        )}
        {#if undoFiles === null}
          <Notice tone="info" role={null}>
            <b>Open these files as a new room, which erases nothing.</b>
            <p class="detail">
              This tab leaves the room, which keeps its data. The others need the new invite link.
            </p>
            {#snippet actions()}
              <button
                class="primary"
                disabled={restore.work.running !== null}
                onclick={() => restore.openAsNewRoom()}
                data-testid="restore-new-room"
              >
                Open as a new room
              </button>
            {/snippet}
          </Notice>
          <p>Or replace the files of server {status.sid} in this room:</p>
        {/if}
        <Notice
          tone={isLossy ? 'danger' : 'info'}
          role={null}
          data-testid="restore-effect"
          data-kind={kind}
        >
          <b>{summary}</b>
          {#each details as detail (detail)}<p class="detail">{detail}</p>{/each}
        </Notice>
        <table>
          <thead>
            <tr>
              <td></td>
              <th scope="col">Now</th>
              <th scope="col">After the restore</th>
            </tr>
          </thead>
          <tbody>
            {#each comparison as [name, before, after] (name)}
              <tr>
                <th scope="row" class="muted">{name}</th>
                <td class="mono" translate="no">{before}</td>
                <td class={['mono', { differs: before !== '' && before !== after }]} translate="no">
                  {after}
                </td>
              </tr>
            {/each}
          </tbody>
        </table>
      {/if}
      {#if plan.myid !== null && plan.myid !== String(status.sid)}
        <p class="muted small">
          These files are from server {plan.myid}. This server keeps its id, {status.sid}.
        </p>
      {/if}
      {#if restored !== null && plan.keepsPromise}
        <p class="muted small">
          acceptedEpoch is never lowered, because the server could then follow an outdated leader.
        </p>
      {/if}
      <details open={plan.report.findings.length > 0}>
        <summary>Files: {plan.report.verdict}</summary>
        <FileReport report={plan.report} />
      </details>
    </div>
  {/if}
</Dialog>

<style>
  .drop {
    padding: var(--space-3) var(--space-4);
    border: 1px dashed var(--wire);
    border-radius: var(--radius-lg);
  }

  .drop p {
    flex: 1 1 14rem;
  }

  .isDraggedOver {
    border-color: var(--accent);
    background: var(--accent-soft);
  }

  .detail {
    margin-top: var(--space-1);
  }

  tbody th {
    font-weight: inherit;
  }

  tbody :is(th, td) {
    padding-block: 0.125rem;
  }

  .differs {
    font-weight: 700;
  }

  details[open] summary {
    margin-bottom: var(--space-2);
  }
</style>
