<!-- Beside the QR code of a shared room: whether its address works. -->
<script lang="ts">
  import type { SharingStatus } from '../../../room/membership/signalling/sharingMessages.ts';
  import { docsUrl } from '../../base/util/pageUrl.ts';
  import type { SharingState } from './sharingState.svelte.ts';

  interface Props {
    sharing: SharingState;
    status: SharingStatus;
    hasGuests: boolean;
    hostname: string;
    onnewtunnel: () => void;
  }

  const { sharing, status, hasGuests, hostname, onnewtunnel }: Props = $props();

  const { addresses, tunnel } = $derived(status);
  const isPublic = $derived(status.publicUrl !== null);
  const problem = $derived(sharing.check?.problem ?? null);
</script>

<div class="small" aria-live="polite">
  {#if !isPublic && !addresses.some(({ address }) => address === hostname)}
    <p class="error">This computer has left that network.</p>
    <button class="link" onclick={() => sharing.change({ kind: 'shareOnLan', address: null })}>
      Share on the current network
    </button>
  {:else if problem !== null}
    <p class="error">{problem}</p>
    <div class="row">
      <button class="link" onclick={() => sharing.checkPublicUrl()}>Check again</button>
      {#if tunnel?.state === 'connected'}
        <button class="link" onclick={onnewtunnel}>Start a new tunnel</button>
      {/if}
    </div>
  {:else if tunnel?.state === 'connected' && tunnel.isReconnecting === true}
    <p class="muted">Reconnecting to Cloudflare… The link stays the same.</p>
  {:else if tunnel?.state === 'connected' && status.check === undefined && !hasGuests}
    <p class="muted">A new address can take half a minute to start working.</p>
  {:else if isPublic && sharing.check === null}
    <p class="muted">Checking the address…</p>
  {:else if isPublic}
    <p class="muted">The address reaches this server.{hasGuests ? '' : ' No device yet.'}</p>
  {:else}
    {#if status.isolation !== undefined}
      <p>
        {status.isolation === 'wsl'
          ? 'Phones cannot reach this address inside WSL. Turn on mirrored networking, or use a public address.'
          : 'Phones may not reach this address inside a container. Publish the port, and use the host’s address as the public address.'}
        <a href={docsUrl('hosting#containers-wsl-and-ssh')} target="_blank">How?</a>
      </p>
    {/if}
    <details class="muted">
      <summary>{hasGuests ? 'If a guest cannot connect' : 'No device yet. What to check'}</summary>
      <ul>
        <li>The phone is on the same Wi-Fi, with its VPN off.</li>
        <li>
          On Android, the browser is allowed to use “Nearby devices”. On a hotspot without internet,
          mobile data is off.
        </li>
        <li>This computer’s firewall lets Node accept connections.</li>
        <li>
          Guest and conference Wi-Fi often isolates devices. Use a hotspot, or share on the internet
          under More options.
        </li>
      </ul>
    </details>
  {/if}
</div>

<style>
  summary {
    font-weight: inherit;
  }

  ul {
    margin: var(--space-1) 0 0;
    padding-left: var(--space-4);
  }
</style>
