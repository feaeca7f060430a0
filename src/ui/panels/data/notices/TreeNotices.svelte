<!-- The notices below the data tree: an error, a long task's progress, a new or deleted znode, or an offer to undo. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { parentPath } from '../../../../core/tree/paths.ts';
  import Notice from '../../../base/design/Notice.svelte';
  import type { WorkState } from '../../../base/scheduling/work.svelte.ts';
  import WorkBar from '../../../base/scheduling/WorkBar.svelte';
  import type { SessionSource } from '../../../state/roomSessions.ts';
  import { endingText } from '../../../state/sessionEndings.ts';
  import type { Creation } from '../state/creation.svelte.ts';
  import CreationNotice from './CreationNotice.svelte';
  import type { TreeState } from '../state/treeState.svelte.ts';

  interface Props {
    tree: TreeState;
    sessions: SessionSource;
    work: WorkState;
    isServing: boolean;
    /** An open dialog shows errors itself. */
    hasDialog: boolean;
    /** The creation that the open form reports itself. */
    inForm: Creation | null;
    onundo: () => void;
    ongoto: (path: string) => void;
  }

  const { tree, sessions, work, isServing, hasDialog, inForm, onundo, ongoto }: Props = $props();

  /** The offer also ends when the user moves on to another znode. */
  const offeredAt = $derived(tree.undo && untrack(() => tree.selectedPath));

  const deleted = $derived(tree.znode?.isDeleted === true ? tree.znode : null);
  const ending = $derived(
    deleted === null || deleted.stat.ephemeralOwner === 0n
      ? undefined
      : sessions.endingOf(deleted.path),
  );
</script>

<div class="stack small">
  <WorkBar {work} />
  {#if tree.problem !== null && !hasDialog}
    <Notice tone="danger" ondismiss={() => tree.clearProblem()} data-testid="problem">
      {tree.problem}
    </Notice>
  {/if}
  {#each tree.creations.filter((each) => each !== inForm) as creation (creation)}
    <CreationNotice {creation} ondismiss={() => tree.dismiss(creation)} />
  {/each}
  {#if deleted !== null}
    <Notice data-testid="deleted">
      {#if ending === undefined}
        This znode was deleted.
      {:else}
        This ephemeral znode was deleted with its session. {endingText(ending)}
      {/if}
      {#snippet actions()}
        <button class="link" onclick={() => ongoto(parentPath(tree.shownPath))}>
          Go to parent
        </button>
      {/snippet}
    </Notice>
  {/if}
  {#if tree.undo !== null && tree.undo !== tree.dismissedUndo && tree.selectedPath === offeredAt}
    <Notice ondismiss={() => (tree.dismissedUndo = tree.undo)} data-testid="undo">
      {tree.undo.description}
      {#snippet actions()}
        <button class="link" disabled={!isServing} onclick={onundo}>Undo</button>
      {/snippet}
    </Notice>
  {/if}
</div>

<style>
  .stack {
    gap: var(--space-1);
  }

  .stack:has(:global(*)) {
    padding: var(--space-1) var(--space-3);
  }

  .stack > :global([data-testid='undo']) {
    padding-block: var(--space-1);
  }
</style>
