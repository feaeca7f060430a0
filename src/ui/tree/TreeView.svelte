<!-- The whole view of the tree: the list, the selected node, this tab's watches and all dialogs. -->
<script lang="ts">
  import { type Snippet, untrack } from 'svelte';
  import type { ZooKeeper } from '../../client/zooKeeper.ts';
  import type { Member } from '../../room/membership/admin.ts';
  import type { SessionSource } from '../state/roomSessions.ts';
  import CreateNode from './CreateNode.svelte';
  import FiredWatches from './FiredWatches.svelte';
  import NodePanel from './NodePanel.svelte';
  import TreePanel from './TreePanel.svelte';
  import { TreeState } from './treeState.svelte.ts';

  interface Props {
    client: ZooKeeper;
    members: readonly Member[];
    sessions: SessionSource;
    disabled: boolean;
    /** Shown below the list, or at the end if there is only one column. */
    children?: Snippet;
  }

  const { client, members, sessions, disabled, children }: Props = $props();

  // Each new session has another client. It needs a new state, which keeps the selection and the open nodes.
  let previous: TreeState | null = null;
  const tree = $derived.by(() => {
    const place = untrack(() => previous?.place);
    previous = new TreeState(client, place);
    return previous;
  });
  let createNode: CreateNode;

  $effect(() => tree.listen());
</script>

<div class="columns" data-testid="tree-view">
  <div class="column">
    <TreePanel {tree} {sessions} oncreate={() => createNode.open()} {disabled} />
    {#if children !== undefined}
      <div class="below">{@render children()}</div>
    {/if}
  </div>
  <div class="column">
    <NodePanel {tree} {members} {sessions} {disabled} />
    <FiredWatches {tree} />
  </div>
</div>
<CreateNode bind:this={createNode} {tree} />

<style>
  .columns,
  .column {
    display: grid;
    gap: var(--space-4);
    align-content: start;
    min-width: 0;
  }

  .columns {
    grid-template-columns: repeat(2, minmax(0, 1fr));
    align-items: start;
  }

  .below {
    min-width: 0;
  }

  @container (max-width: 54rem) {
    .columns {
      grid-template-columns: minmax(0, 1fr);
    }

    .column {
      display: contents;
    }

    .below {
      order: 1;
    }
  }
</style>
