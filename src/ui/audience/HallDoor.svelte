<!-- Shows the hall on pages whose link may vote. Links for an audience lack the secret with which answers are read. -->
<script lang="ts">
  import type { TabServer } from '../../platform/browser/tabServer.ts';
  import type { Member, TabServerStatus } from '../../room/membership/admin.ts';
  import { parseRoomLink } from '../../room/membership/roomLink.ts';
  import HallNotice from './HallNotice.svelte';

  interface Props {
    server: TabServer;
    status: TabServerStatus;
    members: readonly Member[];
    isInviting: boolean;
  }

  const { server, status, members, isInviting }: Props = $props();

  const secret = $derived.by(() => {
    const parsed = parseRoomLink(server.shareUrl);
    return parsed.kind === 'room' ? parsed.link.secret : null;
  });
</script>

{#if secret !== null}
  <HallNotice clients={server.clients} {secret} {status} {members} {isInviting} />
{/if}
