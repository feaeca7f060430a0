<!-- The selected node with its data, its stat and its actions. -->
<script lang="ts">
  import { parentPath } from '../../core/tree/paths.ts';
  import type { Member } from '../../room/membership/admin.ts';
  import ErrorText from '../design/ErrorText.svelte';
  import { saveFile } from '../util/saveFile.ts';
  import type { SessionSource } from '../state/roomSessions.ts';
  import { endingText } from '../state/sessionEndings.ts';
  import { userWithoutHash } from './access.ts';
  import AccessDialog from './AccessDialog.svelte';
  import DataEditor from './DataEditor.svelte';
  import DeleteDialog from './DeleteDialog.svelte';
  import ImportDialog from './ImportDialog.svelte';
  import NodeFacts from './NodeFacts.svelte';
  import { problemOf } from '../znodes/problemText.ts';
  import { readSubtree } from './subtree.ts';
  import { absolute, formatSubtree, isServersOwn } from './subtreeFile.ts';
  import { nameOf } from '../znodes/nodeNames.ts';
  import type { TreeState } from './treeState.svelte.ts';
  import { WorkState } from '../scheduling/work.svelte.ts';
  import WorkBar from '../scheduling/WorkBar.svelte';

  interface Props {
    tree: TreeState;
    members: readonly Member[];
    sessions: SessionSource;
    disabled: boolean;
  }

  const { tree, members, sessions, disabled }: Props = $props();

  const work = new WorkState();
  let deleteDialog: DeleteDialog;
  let accessDialog: AccessDialog;
  let importDialog: ImportDialog;
  let heading: HTMLElement;
  let exportProblem: string | null = $state(null);

  const node = $derived(tree.node);
  const path = $derived(tree.shownPath);
  const isGone = $derived(node?.isGone === true);
  /** The end of a deleted ephemeral node's session. */
  const ending = $derived(
    isGone && node?.stat.ephemeralOwner !== 0n ? sessions.endingOf(path) : undefined,
  );
  const isReadOnly = $derived(disabled || isGone);
  const watchesData = $derived(tree.watches.armed.has(`data ${path}`));
  const watchesChildren = $derived(tree.watches.armed.has(`children ${path}`));
  const mayDelete = $derived(path !== '/' && !isServersOwn(path));

  async function exportSubtree(): Promise<void> {
    const root = path;
    exportProblem = await problemOf(() =>
      work.run(`Reading ${root}`, null, async (task) => {
        const subtree = await readSubtree(tree.client, root, task);
        if (subtree === null) throw new Error(`${root} is gone.`);
        const name = `${root === '/' ? 'tree' : nameOf(root)}.json`;
        saveFile(name, await formatSubtree(subtree, task));
        const hidden = subtree.nodes.find(({ acl }) => userWithoutHash(acl) !== null);
        if (hidden === undefined) return;
        throw new Error(
          `The file cannot be imported: this tab is not shown the whole access list of ${absolute(root, hidden.path)}. Sign in under Access list as a user who may change it, then export again.`,
        );
      }),
    );
  }

  /** Moves the focus, since the clicked button disappears with its notice. */
  function goToParent(): void {
    heading.focus();
    void tree.select(parentPath(path));
  }

  const putBack = (): Promise<boolean> =>
    work.run('Putting it back', null, (task) => tree.putBack(task));
</script>

<!-- The id is for the tour, which needs a node that the user has selected. The root is selected from the start. -->
<section id={path === '/' ? undefined : 'chosen-node'} class="card" aria-labelledby="node">
  <header>
    <h2 bind:this={heading} id="node" class="mono path" tabindex="-1" data-testid="node-path">
      {path}
    </h2>
    <button
      class="danger"
      disabled={isReadOnly || !mayDelete}
      onclick={() => void deleteDialog.open()}
      data-testid="delete"
    >
      Delete
    </button>
  </header>

  {#if tree.problem !== null || exportProblem !== null}
    <ErrorText testid="problem">{tree.problem ?? exportProblem}</ErrorText>
  {/if}
  {#if tree.undo !== null}
    <p class="row notice" role="status" data-testid="undo">
      {tree.undo.did}
      <button {disabled} onclick={putBack}>Undo</button>
    </p>
  {/if}
  {#if isGone}
    <p class="row notice" role="status" data-testid="deleted">
      <span>
        {ending === undefined
          ? 'This node has been deleted.'
          : `This node was ephemeral and went with its session: ${endingText(ending)}.`}
        Below is what it held.
      </span>
      <button onclick={goToParent}>Go to its parent</button>
    </p>
  {/if}
  <WorkBar {work} />

  {#if node !== null}
    <DataEditor {node} {disabled} onsave={(data) => tree.save(data)} />
  {:else if tree.problem === null}
    <p class="muted">Nothing read yet.</p>
  {/if}
  <div class="row actions">
    <button
      id="watch-data"
      disabled={isReadOnly || watchesData}
      onclick={() => void tree.watch('data')}
      data-testid="watch-data"
    >
      {watchesData ? 'Watching data' : 'Watch data'}
    </button>
    <button
      disabled={isReadOnly || watchesChildren}
      onclick={() => void tree.watch('children')}
      data-testid="watch-children"
    >
      {watchesChildren ? 'Watching children' : 'Watch children'}
    </button>
    <button disabled={isReadOnly} onclick={() => void accessDialog.open()} data-testid="access">
      Access list
    </button>
    <button disabled={isReadOnly} onclick={exportSubtree} data-testid="export">Export</button>
    <button disabled={isReadOnly} onclick={() => importDialog.open()} data-testid="import">
      Import
    </button>
  </div>
  {#if node !== null}
    <NodeFacts {node} {members} {sessions} ownSession={tree.client.sessionId} />
  {/if}

  <DeleteDialog bind:this={deleteDialog} {tree} />
  <AccessDialog bind:this={accessDialog} {tree} />
  <ImportDialog bind:this={importDialog} {tree} />
</section>

<style>
  section {
    display: grid;
    gap: var(--space-3);
    align-content: start;
  }

  header {
    display: flex;
    gap: var(--space-3);
    align-items: center;
    justify-content: space-between;
  }

  /* Fits all five buttons on one line beside the console. */
  .actions button {
    padding-inline: var(--space-2);
  }

  .path {
    overflow-wrap: anywhere;
    font-size: var(--text-lg);
  }

  .notice {
    justify-content: space-between;
    padding: var(--space-2) var(--space-3);
    border-radius: var(--radius);
    background: var(--surface-muted);
  }
</style>
