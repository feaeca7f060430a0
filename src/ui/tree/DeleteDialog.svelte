<!-- Deletes a node and everything below it, after showing how many nodes that are. -->
<script lang="ts">
  import ErrorText from '../design/ErrorText.svelte';
  import SentenceLines from './SentenceLines.svelte';
  import type { TreeState } from './treeState.svelte.ts';
  import { WorkState } from '../scheduling/work.svelte.ts';
  import WorkBar from '../scheduling/WorkBar.svelte';

  interface Props {
    tree: TreeState;
  }

  const { tree }: Props = $props();

  const work = new WorkState();
  let dialog: HTMLDialogElement;
  let path = $state('');
  let belowCount: number | null = $state(null);
  let busy = $state(false);
  /** What Undo could not restore; null until the subtree has been read. */
  let losses: readonly string[] | null = $state.raw(null);
  const isEphemeral = $derived(tree.node?.path === path && tree.node.stat.ephemeralOwner !== 0n);

  export async function open(): Promise<void> {
    path = tree.shownPath;
    belowCount = null;
    losses = null;
    tree.forgetProblem();
    dialog.showModal();
    const count = await tree.countBelow(path);
    belowCount = count;
  }

  async function remove(): Promise<void> {
    busy = true;
    if (await readAndRemove()) dialog.close();
    busy = false;
  }

  /** Reads all nodes before it deletes them, so that they can be restored. */
  async function readAndRemove(): Promise<boolean> {
    const subtree = await work.run('Reading what it holds', (belowCount ?? 0) + 1, (task) =>
      tree.read(path, task),
    );
    if (subtree === null) return false;
    if (losses === null) {
      losses = await work.run('Reading access lists', subtree.nodes.length, (task) =>
        tree.lossesOf(subtree, task),
      );
      // The user has to see them first.
      if (losses === null || losses.length > 0) return false;
    }
    return work.run('Deleting', subtree.nodes.length, (task) => tree.remove(subtree, task));
  }
</script>

<dialog bind:this={dialog} aria-labelledby="delete-title" onclose={() => work.cancel()}>
  <h2 id="delete-title">Delete <span class="mono">{path}</span>?</h2>
  <p data-testid="delete-count">
    {#if belowCount === null}
      Counting what is below it …
    {:else if belowCount === 0 && isEphemeral}
      It has no children, and belongs to a session: nothing brings it back.
    {:else if belowCount === 0}
      It has no children. This page keeps what it held, so that you can undo it.
    {:else}
      With it go {belowCount === 1 ? '1 node' : `${belowCount} nodes`} below it. This page keeps what
      they held, so that you can undo it. Ephemeral nodes are not brought back, and containers and nodes
      with a time to live come back as persistent ones, since a server tells nobody which they are.
    {/if}
  </p>
  {#if losses !== null && losses.length > 0}
    <ErrorText testid="delete-losses">
      Undo could not restore everything: <SentenceLines sentences={losses} />
    </ErrorText>
  {/if}
  <WorkBar {work} />
  {#if tree.problem !== null}<ErrorText>{tree.problem}</ErrorText>{/if}
  <div class="row">
    <button
      class="danger"
      disabled={busy || belowCount === null}
      onclick={remove}
      data-testid="delete-confirm"
    >
      {belowCount === null || belowCount === 0 ? 'Delete' : `Delete all ${belowCount + 1}`}
      {losses === null || losses.length === 0 ? '' : 'anyway'}
    </button>
    <button onclick={() => dialog.close()}>Keep it</button>
  </div>
</dialog>
