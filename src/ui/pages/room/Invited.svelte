<!--
  Asks for confirmation before this browser first takes a seat with an invite link that allows
  voting.
-->
<script lang="ts">
  import { toObserverLink } from '../../../room/membership/invites/invitations.ts';
  import { formatRoomLink, type RoomLink } from '../../../room/membership/invites/roomLink.ts';
  import AppShell from '../../base/shell/AppShell.svelte';

  interface Props {
    link: RoomLink;
    onjoin: () => void;
  }

  const { link, onjoin }: Props = $props();
</script>

<AppShell page="room">
  <section class="card stack" data-testid="invited">
    <h1>You are invited to run a server</h1>
    <p>
      This browser stores the server’s data, and a voter’s seat stays yours when you close the tab.
      Use a browser that you will open again.
    </p>
    <div class="row">
      <button class="primary" onclick={onjoin} data-testid="join-room">Join as a server</button>
      <a class="button" href={formatRoomLink(toObserverLink({ ...link, sid: null }))}>Only watch</a>
    </div>
  </section>
</AppShell>

<style>
  section {
    gap: var(--space-4);
    width: min(34rem, 100% - var(--space-8));
    margin: 14vh auto var(--space-8);
    padding: var(--space-6);
  }

  h1 {
    font-size: var(--text-lg);
  }

  p {
    font-size: var(--text-prose);
  }
</style>
