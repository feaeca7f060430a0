<!-- Restores a data directory. First shows the files, what they would replace and what that means for the ensemble. -->
<script lang="ts">
  import type { NamedBytes } from '../../inspect/data/dataFiles.ts';
  import type { Member, TabServerStatus } from '../../room/membership/admin.ts';
  import { zxidToString } from '../../core/wire/ids.ts';
  import FileButton from '../design/FileButton.svelte';
  import { filesOfDrop, filesOfList } from '../util/droppedFiles.ts';
  import FilesPanel from './FilesPanel.svelte';
  import { sizeText } from '../util/sizeText.ts';
  import WorkBar from '../scheduling/WorkBar.svelte';
  import ErrorText from '../design/ErrorText.svelte';
  import { restoreMeaning } from './restoreMeaning.ts';
  import { RestoreState } from './restoreState.svelte.ts';
  import type { StorageState } from './storageState.svelte.ts';
  import { totalBytesOf } from './storedFiles.ts';

  interface Props {
    storage: StorageState;
    status: TabServerStatus;
    members: readonly Member[];
  }

  const { storage, status, members }: Props = $props();

  // The page has only one storage view, which never changes.
  // svelte-ignore state_referenced_locally
  const restore = new RestoreState(storage.makeWorker);
  let dialog: HTMLDialogElement;
  let thenStart = $state(true);
  let isDraggedOver = $state(false);
  /** Where the files are from: chosen by the user, or replaced by the last restore. */
  let source: 'chosen' | 'replaced' = $state('chosen');

  const listing = $derived(storage.listing);
  const plan = $derived(restore.plan);
  const started = $derived(plan?.started ?? null);
  const meaning = $derived(started === null ? null : restoreMeaning(started, status, members));
  /** The number of the server to which the files belong, if it is another one. */
  const foreignSid = $derived(
    plan !== null && plan.myid !== null && plan.myid !== String(status.sid) ? plan.myid : null,
  );
  const rows = $derived.by(() => {
    if (plan === null || started === null) return [];
    const files = listing?.files ?? [];
    return [
      ['Last transaction', zxidToString(status.zxid), zxidToString(started.zxid)],
      ['currentEpoch', listing?.currentEpoch ?? 'none', String(started.currentEpoch)],
      ['acceptedEpoch', listing?.acceptedEpoch ?? 'none', String(started.acceptedEpoch)],
      ['Files', String(files.length), String(plan.fileCount)],
      ['Size', sizeText(totalBytesOf(files)), sizeText(plan.sizeBytes)],
      ['Nodes besides the root', '', String(started.nodeCount)],
      ['Sessions', '', String(started.sessionCount)],
    ] as const;
  });

  export function open(): void {
    restore.close();
    source = 'chosen';
    thenStart = true;
    dialog.showModal();
  }

  /** Undoes a restore, by restoring the files that it replaced. */
  export function openReplaced(files: readonly NamedBytes[] | null): void {
    if (files === null) return;
    open();
    source = 'replaced';
    void restore.take(() => Promise.resolve(files), acceptedEpoch());
  }

  const acceptedEpoch = (): string | null => storage.listing?.acceptedEpoch ?? null;

  function choose(files: readonly File[]): void {
    void restore.take(() => filesOfList(files), acceptedEpoch());
  }

  function drop(event: DragEvent): void {
    event.preventDefault();
    isDraggedOver = false;
    const { dataTransfer } = event;
    if (dataTransfer === null) return;
    const files = filesOfDrop(dataTransfer);
    void restore.take(() => files, acceptedEpoch());
  }

  async function carryOut(): Promise<void> {
    const replacedFiles = await restore.carryOut(storage.server.directory, thenStart);
    if (replacedFiles === null) return;
    storage.restored(replacedFiles, thenStart);
    dialog.close();
  }
</script>

<dialog bind:this={dialog} aria-labelledby="restore-title" onclose={() => restore.close()}>
  <h2 id="restore-title">
    {source === 'replaced' ? 'Put the replaced files back' : 'Restore server ' + status.sid}
  </h2>
  {#if source === 'chosen'}
    <!-- svelte-ignore a11y_no_static_element_interactions (dropping is one way; the file button is the other) -->
    <div
      class="drop"
      class:over={isDraggedOver}
      ondragover={(event) => {
        event.preventDefault();
        isDraggedOver = true;
      }}
      ondragleave={() => (isDraggedOver = false)}
      ondrop={drop}
    >
      <p>
        A zip of a data directory (this server’s, another’s, or Apache ZooKeeper’s), or its files
      </p>
      <div class="row">
        <FileButton label="Choose files" multiple testid="restore-files" onchoose={choose} />
      </div>
      <p class="muted">You see all changes first. Nothing happens until you agree.</p>
    </div>
  {/if}
  {#if restore.folders.length > 1}
    <fieldset>
      <legend>There is more than one server in it. Which one?</legend>
      {#each restore.folders as folder, index (folder)}
        <label class="row">
          <input
            type="radio"
            name="restore-folder"
            onchange={() => void restore.choose(index, acceptedEpoch())}
          />
          <span class="mono">{folder || 'the files outside'}</span>
        </label>
      {/each}
    </fieldset>
  {/if}
  <WorkBar work={restore.work} countText={sizeText} />
  {#if restore.problem !== null}
    <ErrorText testid="restore-problem">{restore.problem}</ErrorText>
  {/if}
  {#if plan !== null}
    <div role="status" class="plan" data-testid="restore-plan">
      {#if plan.refusal !== null}
        <ErrorText testid="restore-refusal" alert={false}>{plan.refusal}</ErrorText>
      {/if}
      {#if foreignSid !== null}
        <p>
          It is the directory of server {foreignSid}. This server keeps its own number, {status.sid}.
        </p>
      {/if}
      {#if started !== null}
        <table>
          <thead>
            <tr>
              <td></td>
              <th scope="col">Here now, replaced</th>
              <th scope="col">After the restore</th>
            </tr>
          </thead>
          <tbody>
            {#each rows as [name, now, then] (name)}
              <tr>
                <th scope="row">{name}</th>
                <td class="mono">{now}</td>
                <td class="mono" class:differs={now !== '' && now !== then}>{then}</td>
              </tr>
            {/each}
          </tbody>
        </table>
        {#if plan.keepsPromise}
          <p class="muted">
            acceptedEpoch stays: it is a promise that this server gave to a leader, and who forgets
            one could follow two leaders.
          </p>
        {/if}
      {/if}
      {#if meaning !== null}
        <div class="meaning" data-testid="restore-meaning" data-kind={meaning.kind}>
          <h3>What it means for the ensemble</h3>
          {#each meaning.sentences as sentence (sentence)}<p>{sentence}</p>{/each}
        </div>
      {/if}
      <FilesPanel report={plan.report} />
    </div>
  {/if}
  {#if started !== null}
    <label class="row">
      <input type="checkbox" bind:checked={thenStart} data-testid="restore-start" />
      Start the server again at once
    </label>
  {/if}
  <div class="row">
    {#if started !== null}
      <button
        class="danger"
        disabled={restore.work.running !== null}
        onclick={carryOut}
        data-testid="restore-apply"
      >
        Stop the server and replace its {listing?.files.length ?? 0} files
      </button>
    {/if}
    <button onclick={() => dialog.close()}>Close</button>
  </div>
</dialog>

<style>
  dialog {
    width: min(46rem, calc(100vw - 2rem));
  }

  dialog[open] {
    grid-template-columns: minmax(0, 1fr);
    align-content: start;
  }

  .drop,
  .plan {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-3);
  }

  .drop {
    padding: var(--space-3);
    border: 2px dashed var(--border);
    border-radius: var(--radius);
  }

  .over {
    border-color: var(--accent);
    background: var(--surface-muted);
  }

  label.row input {
    width: auto;
  }

  fieldset {
    border: 1px solid var(--border);
    border-radius: var(--radius);
  }

  th,
  td {
    border-bottom: 1px solid var(--border);
  }

  th,
  td {
    padding-inline-end: var(--space-1);
  }

  @media (max-width: 40rem) {
    td {
      font-size: 0.75rem;
    }
  }

  .differs {
    font-weight: 700;
  }

  .meaning {
    display: grid;
    gap: var(--space-2);
    padding: var(--space-3);
    border-inline-start: 4px solid var(--leader);
    background: var(--leader-soft);
  }

  .meaning[data-kind='spreads'] {
    border-color: var(--danger);
    background: var(--danger-soft);
  }

  h3 {
    margin: 0;
    font-size: var(--text-md);
  }
</style>
