<!-- The cluster view of a room, connected to the room's faults and audience. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { ServerView } from '../../events/serverViews.ts';
  import type { Admin, Member } from '../../room/membership/admin.ts';
  import type { MenuItem } from '../design/menuItems.ts';
  import type { ClusterState } from '../state/clusterState.svelte.ts';
  import ClusterView from './ClusterView.svelte';
  import type { SeatActionOf } from './types.ts';

  interface Props {
    cluster: ClusterState;
    server: Admin;
    members: readonly Member[];
    seatActionOf?: SeatActionOf | undefined;
    /** Entries at the top of a server's menu. */
    menuItemsOf?: ((server: ServerView) => readonly MenuItem[]) | undefined;
    corner?: Snippet | undefined;
  }

  const { cluster, corner }: Props = $props();
</script>

{@render corner?.()}
<ClusterView {cluster} />
