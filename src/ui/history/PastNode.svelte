<!-- The selected node of a past tree. Shows its last state if it was just removed, or a note if it did not exist. -->
<script lang="ts">
  import type { TreeHistoryView } from '../../inspect/data/treeHistory.ts';
  import NodeView from '../znodes/NodeView.svelte';

  interface Props {
    page: TreeHistoryView;
    path: string;
  }

  const { page, path }: Props = $props();
</script>

{#if page.node !== null}
  {#if page.nodeIsGone}
    <p class="problem" data-testid="node-gone">− This transaction removed it. It was so before:</p>
  {/if}
  <NodeView node={page.node} />
{:else}
  <p class="muted" data-testid="node-missing">
    <span class="mono">{path}</span> was not there after {page.zxid}.
  </p>
{/if}
