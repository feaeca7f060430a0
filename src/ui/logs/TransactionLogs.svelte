<!-- Each server's transaction log at the shown moment. -->
<script lang="ts">
  import type { ClusterState } from '../state/clusterState.svelte.ts';

  interface Props {
    cluster: ClusterState;
  }

  const { cluster }: Props = $props();
</script>

<p class="padded">Transaction logs of {cluster.servers.length} servers</p>
