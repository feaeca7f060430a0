<!-- Replaced by ZnodeView. -->
<script lang="ts">
  import type { NodeReport } from '../../inspect/data/nodeReport.ts';
  import ZnodeView from './ZnodeView.svelte';

  const { node }: { node: NodeReport } = $props();
</script>

<ZnodeView znode={node} />
