<!-- Tells with one phone whether this network lets browsers meet, and what helps if it does not. -->
<script lang="ts">
  import { renderSVG } from 'uqr';
  import {
    type ConnectivityState,
    startConnectivityCheck,
  } from '../../platform/browser/connectivityCheck.ts';
  import { deriveSignallingUrl } from '../../platform/browser/net/signallingUrl.ts';
  import { fromBase64Url, toBase64Url } from '../../room/membership/encoding.ts';
  import { trimPastedLink } from '../../room/membership/pastedLink.ts';
  import { SECRET_BYTES } from '../../room/membership/roomLink.ts';
  import { pageUrl } from '../util/pageUrl.ts';

  /** The phone has the key from the link; this page makes one. */
  const given = fromBase64Url(trimPastedLink(location.hash.slice(1)));
  const isPhone = given?.length === SECRET_BYTES;
  const key = isPhone ? given : crypto.getRandomValues(new Uint8Array(SECRET_BYTES));
  const link = `${location.origin}${location.pathname}#${toBase64Url(key)}`;
  const isOnlyHere = ['localhost', '127.0.0.1', '[::1]'].includes(location.hostname);

  let meeting: ConnectivityState = $state('alone');

  $effect(() => {
    const url = deriveSignallingUrl(location);
    return url === null ? undefined : startConnectivityCheck(url, key, (now) => (meeting = now));
  });

  const ANSWERS: Readonly<Record<ConnectivityState, string>> = {
    alone: isPhone ? 'Looking for the other page …' : 'Waiting for the phone …',
    noServer: 'This page does not reach the room server.',
    trying: 'They have found each other. Trying a direct link …',
    direct: 'Yes. Browsers link directly here.',
    relayed: 'Yes, through the room server. This network keeps devices apart, or is slow.',
    noWebRtc: 'No. This browser has no WebRTC.',
    otherWithout: 'No. The other browser has no WebRTC.',
  };
</script>

{#snippet withoutServer()}
  <ul data-testid="remedies">
    <li>a phone’s hotspot, for you and a few others</li>
    <li>several tabs of one browser: they need no network</li>
    <li>the <a href={pageUrl('lab')}>lab</a>, which simulates all servers in one page</li>
  </ul>
{/snippet}

<main>
  <h1>Will it work here?</h1>
  <p class="answer" role="status" data-testid="answer" data-meeting={meeting}>{ANSWERS[meeting]}</p>
  {#if meeting === 'relayed'}
    <p>
      Rooms work, and the server passes on what the tabs send each other. For a full hall, a TURN
      server or a hotspot takes that load off it.
    </p>
  {/if}
  {#if meeting === 'direct' || meeting === 'relayed'}
    <p>
      {#if isPhone}
        You can close this page.
      {:else}
        <a href="./">Open a room</a>, and invite the others.
      {/if}
    </p>
  {:else if !isPhone && meeting === 'alone'}
    {#if isOnlyHere}
      <p>
        <strong>A phone cannot open this address.</strong> Start Tabkeeper with
        <code>npm start -- --host</code>, and open this page at the network address that it prints.
      </p>
    {:else}
      <p>Scan this with a phone in the network that your audience will use.</p>
      <div class="picture" role="img" aria-label="QR code of this check">
        <!-- eslint-disable-next-line svelte/no-at-html-tags -- the QR library's own SVG of our own link -->
        {@html renderSVG(link, { border: 2 })}
      </div>
      <p><a href={link}>{link}</a></p>
      <h2>The phone’s page does not load within ten seconds?</h2>
      <p>
        Then this network keeps devices from your machine. If the phone can open other web pages, a
        room server on the internet helps. If not, one of these does:
      </p>
      {@render withoutServer()}
    {/if}
  {:else if meeting === 'noWebRtc' || meeting === 'otherWithout'}
    <p>
      Its tabs can belong to an audience, but they cannot be servers. Some privacy settings and
      extensions turn WebRTC off: turn it on, or use another browser.
    </p>
  {:else if meeting === 'noServer'}
    <p>
      It has stopped, or something on the way lets no WebSockets through. Start it again, or try
      another network. If neither helps, one of these does:
    </p>
    {@render withoutServer()}
  {/if}
</main>

<style>
  main {
    display: grid;
    gap: var(--space-4);
    max-width: 42rem;
    margin: 0 auto;
    padding: var(--space-6) var(--space-4);
  }

  .answer {
    font-size: var(--text-xl);
    font-weight: 700;
  }

  .picture {
    width: min(18rem, 100%);
  }

  a {
    overflow-wrap: anywhere;
  }
</style>
