<!-- Shown while this tab's server needs the relay, but the browser opens no second WebSocket. -->
<script lang="ts">
  import { invitationUrl, toAudienceLink } from '../../../room/membership/invites/invitations.ts';
  import Notice from '../../base/design/Notice.svelte';
</script>

<Notice isOpen data-testid="one-websocket">
  <strong>This browser does not open a second WebSocket,</strong>
  which a server needs on this network. Try another browser, or switch off iCloud Private Relay. The
  audience page needs only one.
  {#snippet actions()}
    <a
      class="button small primary"
      href={invitationUrl(location.href, toAudienceLink)}
      data-testid="join-audience"
    >
      Join the audience
    </a>
  {/snippet}
</Notice>
