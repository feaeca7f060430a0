<!-- Shown while the room server cannot be used. Says who can still join, which address was tried, and what happened. -->
<script lang="ts">
  import { NO_ANSWER_REASON, UNREACHABLE_REASON } from '../../room/transport/relayConnection.ts';
  import { NOT_ALLOWED } from '../../room/session/webSocketSignalling.ts';
  import { isLocalHost } from './localNetwork.ts';

  interface Props {
    /** The tried address; null if this site has no room server. */
    url: string | null;
    /** The end of a sentence. */
    problem: string;
    /** Where this page is from. */
    pageHost?: string;
  }

  const { url, problem, pageHost = location.hostname }: Props = $props();
</script>

<p class="note" role="status" data-testid="room-server-away">
  <strong>Only tabs of this browser can join.</strong>
  {#if url === null}
    This site has no room server. For other browsers and machines, run one of your own:
    <code>npm start -- --host</code>.
  {:else}
    Other browsers and machines need the room server at <code>{url}</code>, but {problem}. This tab
    keeps trying.
    {#if problem === NO_ANSWER_REASON || problem === UNREACHABLE_REASON}
      A proxy in between must let WebSocket connections through.
      {#if isLocalHost(new URL(url).hostname) && !isLocalHost(pageHost)}
        Chrome and Edge ask before a public page may connect to your local network: allow it when
        asked, or in this site’s settings. A page without https is refused.
      {/if}
    {:else if problem.startsWith(NOT_ALLOWED)}
      A page with https needs a room server with https.
    {/if}
  {/if}
</p>

<style>
  .note {
    margin-bottom: var(--space-4);
    padding: var(--space-3) var(--space-4);
    border: 1px solid var(--border);
    border-radius: var(--radius);
    background: var(--surface);
  }

  code {
    overflow-wrap: anywhere;
  }
</style>
