<!-- Shown while the room server cannot be used. Says who can still join, which address was tried, and what to check. -->
<script lang="ts">
  import { getSettingsProblem } from '../../../platform/browser/roomServerElsewhere.ts';
  import { NOT_ALLOWED } from '../../../room/session/webSocketSignalling.ts';
  import { NO_ANSWER_REASON, UNREACHABLE_REASON } from '../../../room/transport/relayConnection.ts';
  import Notice from '../../base/design/Notice.svelte';
  import { describeBlockedWebSocket } from '../../base/util/blockedWebSocket.ts';
  import { docsUrl } from '../../base/util/pageUrl.ts';
  import { isForeignFrame } from '../../base/util/foreignFrame.ts';
  import { isLocalHost, isLoopback, isQuickTunnelHost } from '../../base/util/localNetwork.ts';

  interface Props {
    /** The room server's address, or null if this site has none. */
    url: string | null;
    /** A clause that says what went wrong. */
    problem: string;
    pageHost?: string;
    ondismiss?: () => void;
  }

  const { url, problem, pageHost = location.hostname, ondismiss }: Props = $props();

  const isUnreachable = $derived(problem === NO_ANSWER_REASON || problem === UNREACHABLE_REASON);
  const blockedText = $derived(describeBlockedWebSocket(problem));
  /**
   * True if this page came straight from another computer's room server on the local network. A
   * proxy then cannot be the cause of the problem.
   */
  const isLanGuest = $derived(
    url !== null &&
      new URL(url).hostname === pageHost &&
      isLocalHost(pageHost) &&
      !isLoopback(pageHost),
  );
</script>

<Notice {ondismiss} isOpen={blockedText !== null} data-testid="room-server-away">
  {#if blockedText !== null}
    {blockedText}
  {:else if isLanGuest && isUnreachable}
    <strong>This tab cannot reach the host.</strong>
    Check your Wi-Fi, and that they still share the room. This tab keeps trying.
  {:else if isUnreachable && isQuickTunnelHost(pageHost)}
    <strong>This tab cannot reach the host.</strong>
    It keeps trying, but if they have stopped sharing and share the room again, you need their new
    link.
  {:else}
    <strong>
      {isForeignFrame()
        ? 'Only servers in this window can join.'
        : 'Only tabs of this browser can join.'}
    </strong>
    {#if url === null}
      {getSettingsProblem() ?? 'This site has no room server.'}
      <a href={docsUrl('hosting#without-a-server')} target="_blank">Host your own</a>
    {:else}
      Others need the room server at <code translate="no">{url}</code>, but {problem}. This tab
      keeps trying.
      {#if isUnreachable && import.meta.env.MODE === 'development'}
        Check that <code translate="no">npm run dev</code> is still running. Sharing on a network or
        the internet needs <code translate="no">npm start</code>.
      {:else if isUnreachable}
        If the room server has restarted, the host may have to share the room again from Invite. A
        proxy in between must allow WebSockets.
        {#if isLocalHost(new URL(url).hostname) && !isLocalHost(pageHost)}
          Chrome and Edge ask before a public page may connect to your local network: allow it when
          asked, or in this site’s settings. The page must use HTTPS.
        {/if}
      {:else if problem.startsWith(NOT_ALLOWED)}
        An HTTPS page needs an HTTPS room server.
      {/if}
    {/if}
  {/if}
</Notice>
