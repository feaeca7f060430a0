<!-- The data tree, with a search and the deleted ephemeral nodes. -->
<script lang="ts">
  import type { SessionSource } from '../state/roomSessions.ts';
  import GoneNodes from './GoneNodes.svelte';
  import SearchNodes from './SearchNodes.svelte';
  import TreeList from '../znodes/TreeList.svelte';
  import type { TreeState } from './treeState.svelte.ts';

  interface Props {
    tree: TreeState;
    sessions: SessionSource;
    oncreate: () => void;
    disabled: boolean;
  }

  const { tree, sessions, oncreate, disabled }: Props = $props();
</script>

<section class="card" aria-labelledby="tree">
  <header class="row">
    <h2 id="tree">Data tree</h2>
    <button id="create-node" onclick={oncreate} {disabled} data-testid="create">
      Create a node
    </button>
  </header>
  <SearchNodes {tree} {disabled} />
  <TreeList {tree} labelledby="tree" />
  <GoneNodes endings={sessions.endings} />
</section>

<style>
  section {
    display: flex;
    flex-direction: column;
    gap: var(--space-2);
    min-height: 0;
  }

  header {
    justify-content: space-between;
  }
</style>
