<!-- Shown while this tab's server needs the relay, but a second WebSocket does not open. -->
<script lang="ts">
  import { invitationUrl, toAudienceLink } from '../../../room/membership/invites/invitations.ts';
  import Notice from '../../base/design/Notice.svelte';
  import { mayUsePrivateRelay } from '../../base/util/blockedWebSocket.ts';

  const { shareUrl }: { shareUrl: string } = $props();
</script>

<Notice isOpen data-testid="one-websocket">
  <strong>A second WebSocket does not open,</strong>
  and a server needs one on this network.
  {mayUsePrivateRelay()
    ? 'Switch off iCloud Private Relay, or try another browser or network.'
    : 'Try another browser or network.'}
  The audience page needs only one.
  {#snippet actions()}
    <a
      class="button small primary"
      href={invitationUrl(shareUrl, toAudienceLink)}
      data-testid="join-audience"
    >
      Join the audience
    </a>
  {/snippet}
</Notice>
