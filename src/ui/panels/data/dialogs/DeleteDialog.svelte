<!-- Deletes the selected znode and its descendants. Says first how many there are and what Undo cannot restore. -->
<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import { pathText } from '../../../../events/text/pathText.ts';
  import Dialog from '../../../base/design/Dialog.svelte';
  import ErrorText from '../../../base/design/ErrorText.svelte';
  import { WorkState } from '../../../base/scheduling/work.svelte.ts';
  import WorkBar from '../../../base/scheduling/WorkBar.svelte';
  import ErrorList from './ErrorList.svelte';
  import type { TreeState } from '../state/treeState.svelte.ts';
  import { findUndoLosses } from '../state/undo.ts';

  interface Props {
    tree: TreeState;
    onclose: () => void;
  }

  const { tree, onclose }: Props = $props();

  const path = untrack(() => tree.shownPath);
  const isEphemeral = untrack(() => (tree.znode?.stat.ephemeralOwner ?? 0n) !== 0n);
  const work = new WorkState();
  let descendantCount: number | null = $state(null);
  /** What Undo could not restore. Once this is shown, the next click deletes anyway. */
  let losses: readonly string[] = $state.raw([]);

  const totalCount = $derived((descendantCount ?? 0) + 1);
  const confirmLabel = $derived.by(() => {
    if (losses.length > 0) return 'Delete anyway';
    return totalCount === 1 ? 'Delete' : `Delete ${totalCount.toLocaleString('en')} znodes`;
  });

  onMount(() => {
    void tree.attempt(async () => {
      descendantCount = await tree.client.getAllChildrenNumber(path);
    });
    return () => work.cancel();
  });

  /** Reads the whole subtree first, so that Undo can restore it. */
  async function remove(): Promise<void> {
    const subtree = await work.run('Reading the data', totalCount, (task) => tree.read(path, task));
    if (subtree === null) return;
    const { length } = subtree.znodes;
    if (losses.length === 0) {
      const isChecked = await tree.attempt(async () => {
        losses = await work.run('Checking ACLs', length, (task) =>
          findUndoLosses(tree.client, subtree, task),
        );
      });
      if (!isChecked || losses.length > 0) return;
    }
    if (await work.run('Deleting', length, (task) => tree.remove(subtree, task))) onclose();
  }
</script>

<Dialog title="Delete this znode?" {onclose} isSticky={work.running !== null}>
  <code translate="no">{pathText(path)}</code>
  <p data-testid="delete-count">
    {#if descendantCount === null}
      {tree.problem === null ? 'Counting its descendants…' : ''}
    {:else if isEphemeral}
      It is ephemeral, so you cannot undo this.
    {:else if descendantCount === 0}
      It has no children. You can undo this.
    {:else if descendantCount === 1}
      This also deletes its only child. You can undo this.
    {:else}
      This also deletes the {descendantCount.toLocaleString('en')} znodes under it. You can undo this.
    {/if}
  </p>
  {#if totalCount > 1}
    <p class="muted small">
      Undo does not restore ephemeral znodes. Container and TTL znodes come back as persistent ones,
      because clients cannot read a znode’s mode.
    </p>
  {/if}
  <ErrorList title="Undo could not restore everything." reasons={losses} testid="delete-losses" />
  <WorkBar {work} />
  {#if tree.problem !== null}<ErrorText testid="problem">{tree.problem}</ErrorText>{/if}
  {#snippet footer()}
    <button onclick={onclose}>Cancel</button>
    <button
      class="primary danger"
      disabled={work.running !== null || descendantCount === null}
      onclick={remove}
      data-testid="delete-confirm"
    >
      {confirmLabel}
    </button>
  {/snippet}
</Dialog>
