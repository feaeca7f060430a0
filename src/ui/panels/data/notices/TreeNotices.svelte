<!-- The notices below the data tree. Errors and a long task's progress are shown in full, and the others share one line. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { parentPath } from '../../../../core/tree/paths.ts';
  import { pathText } from '../../../../events/narration/index.ts';
  import Notice from '../../../base/design/Notice.svelte';
  import WorkBar from '../../../base/scheduling/WorkBar.svelte';
  import type { SessionSource } from '../../../state/roomSessions.ts';
  import { endingText } from '../../../state/sessionEndings.ts';
  import type { Creation } from '../state/creation.svelte.ts';
  import CreationNotice from './CreationNotice.svelte';
  import LineList from './LineList.svelte';
  import SignInOffer from './SignInOffer.svelte';
  import StaleNotice from './StaleNotice.svelte';
  import StatusItem from './StatusItem.svelte';
  import StatusLine from './StatusLine.svelte';
  import WatchList from './WatchList.svelte';
  import type { TreeState } from '../state/treeState.svelte.ts';

  interface Props {
    tree: TreeState;
    sessions: SessionSource;
    isServing: boolean;
    /** Why the data is not current, or cannot be edited. */
    limit: 'readOnly' | 'stale' | 'viewer' | null;
    staleSinceMs: number | null;
    /** An open dialog shows errors itself. */
    hasDialog: boolean;
    /** The pending creation that the open Create form already shows. It gets no notice here. */
    inForm: Creation | null;
    /** The paths of unsaved texts that have no row. */
    strayDrafts: readonly string[];
    ondrafts: () => void;
    ongoto: (path: string) => void;
  }

  const {
    tree,
    sessions,
    isServing,
    limit,
    staleSinceMs,
    hasDialog,
    inForm,
    strayDrafts,
    ondrafts,
    ongoto,
  }: Props = $props();

  const INTERRUPTIONS = {
    save: 'A save was interrupted.',
    delete: 'A deletion was interrupted.',
    acl: 'A change of ACLs was interrupted.',
    import: 'An import was interrupted.',
  } as const;

  const { edits, problems } = $derived(tree);
  const partial = $derived(
    edits.partialUndo?.problem === problems.shown ? edits.partialUndo : null,
  );

  // The selected path at the time when Undo was offered. The offer is withdrawn when the user
  // selects another znode.
  const offeredAt = $derived(edits.offeredUndo && untrack(() => tree.selectedPath));
  $effect(() => {
    if (tree.selectedPath !== offeredAt) edits.offeredUndo = null;
  });

  const creations = $derived(edits.creations.filter((each) => each !== inForm));
  const deleted = $derived(tree.znode?.isDeleted === true ? tree.znode : null);
  const ending = $derived(
    deleted === null || deleted.stat.ephemeralOwner === 0n
      ? undefined
      : sessions.endingOf(deleted.path),
  );
</script>

<div class="stack small">
  <WorkBar work={edits.work} />
  {#if problems.shown !== null && !hasDialog}
    <Notice tone="danger" ondismiss={() => problems.clear()} data-testid="problem">
      {problems.shown}
      {#if problems.ofAction?.needsSignIn}<SignInOffer {tree} />{/if}
      {#if partial !== null}
        {const { length } = $derived(partial.skipped)}
        <div class="row partial">
          <button
            class="link"
            disabled={!isServing || partial.rest.length === 0}
            onclick={() => edits.runUndo(partial.undo, partial.rest)}
            data-destructive
          >
            Undo the rest
          </button>
          <details class="grow">
            <summary>{length === 1 ? '1 subtree to skip' : `${length} subtrees to skip`}</summary>
            <LineList lines={partial.skipped.map(pathText)} testid="undo-skipped" />
          </details>
        </div>
      {/if}
    </Notice>
  {/if}
  {#each edits.undoList.interrupted as undo (undo.id)}
    <Notice ondismiss={() => edits.undoList.acknowledge(undo)} data-testid="interrupted">
      <strong>{INTERRUPTIONS[undo.kind]}</strong>
      {undo.description}
      {#snippet actions()}
        {#if undo.change.length > 0}
          <button
            class="link"
            disabled={!isServing || limit === 'viewer'}
            onclick={() => edits.runUndo(undo)}
            data-destructive
          >
            Undo
          </button>
        {/if}
      {/snippet}
    </Notice>
  {/each}
  {#if edits.undoList.problem !== null}
    <Notice
      tone="danger"
      ondismiss={() => (edits.undoList.problem = null)}
      data-testid="undo-problem"
    >
      {edits.undoList.problem}
    </Notice>
  {/if}
  {#each creations.filter(({ isProblem }) => isProblem) as creation (creation)}
    <CreationNotice {tree} {creation} ondismiss={() => edits.dismiss(creation)} />
  {/each}
</div>
<StatusLine>
  {#snippet children(isOpen)}
    {#if limit === 'readOnly'}
      <StatusItem data-testid="read-only">
        <strong>Read-only.</strong> Without a leader, this data may be stale.
      </StatusItem>
    {:else if staleSinceMs !== null}
      <StaleNotice sinceMs={staleSinceMs} {isServing} />
    {:else if limit === 'viewer'}
      <StatusItem role="note">Viewers cannot edit in this room.</StatusItem>
    {/if}
    {#each creations.filter(({ isProblem }) => !isProblem) as creation (creation)}
      <StatusItem
        onexpire={creation.isSettled ? () => edits.dismiss(creation) : undefined}
        data-testid="creation"
      >
        {creation.outcome.text}
      </StatusItem>
    {/each}
    {#if deleted !== null}
      <StatusItem data-testid="deleted">
        {#if ending === undefined}
          This znode was deleted.
        {:else}
          This ephemeral znode was deleted with its session. {endingText(ending)}
        {/if}
        {#snippet action()}
          <button class="link" onclick={() => ongoto(parentPath(tree.shownPath))}>
            Go to parent
          </button>
        {/snippet}
      </StatusItem>
    {/if}
    {#if edits.offeredUndo !== null}
      {const undo = $derived(edits.offeredUndo)}
      <StatusItem
        onexpire={hasDialog ? undefined : () => (edits.offeredUndo = null)}
        data-testid="undo"
      >
        {undo.description}
        {#snippet action()}
          <button
            class="link"
            disabled={!isServing}
            onclick={() => edits.runUndo(undo)}
            data-destructive
          >
            Undo
          </button>
        {/snippet}
      </StatusItem>
    {/if}
    {#if tree.signedInUser !== null && !hasDialog}
      <StatusItem onexpire={() => (tree.signedInUser = null)} data-testid="signed-in">
        Signed in as {tree.signedInUser}.
      </StatusItem>
    {/if}
    {#if strayDrafts.length > 0}
      <StatusItem data-testid="stray-drafts">
        Unsaved text for {strayDrafts.map(pathText).join(', ')}
        {#snippet action()}<button class="link" onclick={ondrafts}>Show</button>{/snippet}
      </StatusItem>
    {/if}
    <WatchList watches={tree.watches} {isOpen} onchoose={ongoto} />
  {/snippet}
</StatusLine>

<style>
  .stack {
    --list-height: 3.25rem;

    gap: var(--space-1);
  }

  .stack:has(:global(*)) {
    padding: var(--space-1) var(--space-3);
  }

  .partial {
    align-items: baseline;
  }
</style>
