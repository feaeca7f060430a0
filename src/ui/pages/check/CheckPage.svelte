<!-- Uses one phone to test whether browsers can connect on this network, and says what to do if they cannot. -->
<script lang="ts">
  import CircleCheck from '@lucide/svelte/icons/circle-check';
  import CircleX from '@lucide/svelte/icons/circle-x';
  import Smartphone from '@lucide/svelte/icons/smartphone';
  import {
    type ConnectivityState,
    startConnectivityCheck,
  } from '../../../platform/browser/connectivityCheck.ts';
  import { deriveSignallingUrl } from '../../../platform/browser/net/signallingUrl.ts';
  import { fromBase64Url, toBase64Url } from '../../../room/membership/invites/encoding.ts';
  import { trimPastedLink } from '../../../room/membership/invites/pastedLink.ts';
  import { SECRET_BYTES } from '../../../room/membership/invites/roomLink.ts';
  import QrImage from '../../base/design/QrImage.svelte';
  import AppShell from '../../base/shell/AppShell.svelte';
  import { FRONT_URL, NEW_ROOM_HASH, pageUrl } from '../../base/util/pageUrl.ts';

  // The first page generates a key, and the phone reads it from the link.
  const keyInUrl = fromBase64Url(trimPastedLink(location.hash.slice(1)));
  const isPhone = keyInUrl?.length === SECRET_BYTES;
  const key = isPhone ? keyInUrl : crypto.getRandomValues(new Uint8Array(SECRET_BYTES));
  const link = `${location.origin}${location.pathname}#${toBase64Url(key)}`;
  const isLoopback = ['localhost', '127.0.0.1', '[::1]'].includes(location.hostname);
  const waitingText = isLoopback ? 'A phone cannot open this address.' : 'Waiting for the phone…';

  const ICONS = { waiting: Smartphone, success: CircleCheck, failure: CircleX };
  const RESULTS: Readonly<Record<ConnectivityState, readonly [keyof typeof ICONS, string]>> = {
    alone: ['waiting', isPhone ? 'Looking for the other device…' : waitingText],
    trying: ['waiting', 'Found the other device. Trying a direct connection…'],
    direct: ['success', 'Yes. Browsers connect directly.'],
    relayed: ['success', 'Yes, through the room server.'],
    noServer: ['failure', 'No. This page cannot reach the room server.'],
    noWebRtc: ['success', 'Yes, through the room server. This browser has no WebRTC.'],
    otherWithout: ['success', 'Yes, through the room server. The other browser has no WebRTC.'],
  };

  let connectivity: ConnectivityState = $state('alone');
  const [tone, answer] = $derived(RESULTS[connectivity]);
  const Icon = $derived(ICONS[tone]);

  $effect(() => {
    const url = deriveSignallingUrl(location);
    if (url === null) return undefined;
    return startConnectivityCheck(url, key, (next) => (connectivity = next));
  });
</script>

{#snippet alternatives()}
  <ul data-testid="remedies">
    <li>Use a phone’s hotspot, which is enough for a few people.</li>
    <li>Use several tabs of one browser, which need no network.</li>
    <li>Use the <a href={pageUrl('lab')}>lab</a>, which simulates all servers in one page.</li>
  </ul>
{/snippet}

<AppShell page={null}>
  <div class="page stack">
    <h1>Will a room work on this network?</h1>
    <div class="card stack">
      <p class="answer {tone}" role="status" data-testid="answer" data-state={connectivity}>
        <Icon />{answer}
      </p>
      {#if tone === 'success'}
        {#if connectivity === 'relayed'}
          <p>
            This network isolates devices or is slow, so the room server relays their traffic. For a
            large audience, a TURN server or a hotspot takes that load off it.
          </p>
        {/if}
        {#if isPhone}
          <p class="muted">You can close this page.</p>
        {:else}
          <p><a class="button primary" href={FRONT_URL + NEW_ROOM_HASH}>Open a room</a></p>
        {/if}
      {:else if connectivity === 'noServer'}
        <p>
          The room server has stopped, or something blocks WebSockets. Restart it, or try another
          network. If neither helps:
        </p>
        {@render alternatives()}
      {:else if !isPhone && connectivity === 'alone'}
        {#if isLoopback}
          <p>
            Start Tabkeeper with
            <code translate="no">npm start -- --host</code>, and open this page at the network
            address that it prints.
          </p>
        {:else}
          <p>Scan this code with a phone on the network that your audience will use.</p>
          <div class="qr"><QrImage text={link} label="QR code of the link below" /></div>
          <a class="url mono" href={link} translate="no">{link}</a>
          <details>
            <summary>The page does not load on the phone within ten seconds</summary>
            <p>
              This network keeps other devices from reaching your computer. If the phone can open
              other sites, run the room server on the internet. Otherwise:
            </p>
            {@render alternatives()}
          </details>
        {/if}
      {/if}
    </div>
  </div>
</AppShell>

<style>
  code {
    white-space: nowrap;
  }

  .page {
    gap: var(--space-6);
    width: min(38rem, 100%);
    margin-inline: auto;
    padding: clamp(1.5rem, 8vh, 4rem) var(--space-4);
    font-size: var(--text-prose);
  }

  h1 {
    font-size: 1.75rem;
    font-weight: 750;
    line-height: 1.2;
    letter-spacing: -0.025em;
    text-align: center;
  }

  .card {
    padding: var(--space-6);
  }

  .answer {
    display: flex;
    gap: var(--space-2);
    align-items: center;
    font-size: var(--text-lg);
    font-weight: 650;
  }

  .success {
    color: var(--follower);
  }

  .failure {
    color: var(--danger);
  }

  .qr {
    justify-self: center;
    width: min(15rem, 100%);
    overflow: hidden;
    border-radius: var(--radius);
    line-height: 0;
  }

  .url {
    font-size: var(--text-sm);
    text-align: center;
    overflow-wrap: anywhere;
  }

  details p {
    margin-block: var(--space-2);
  }

  ul {
    margin: 0;
    padding-inline-start: var(--space-6);
  }
</style>
