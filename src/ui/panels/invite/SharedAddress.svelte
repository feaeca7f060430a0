<!-- Below the QR code of a shared room: its address, whether that works, and how many devices have joined. -->
<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import type { SharingStatus } from '../../../room/membership/signalling/sharingMessages.ts';
  import { docsUrl } from '../../base/util/pageUrl.ts';
  import type { SharingState } from './sharingState.svelte.ts';

  interface Props {
    sharing: SharingState;
    status: SharingStatus;
    guestUrl: string;
    onstop: () => void;
  }

  const { sharing, status, guestUrl, onstop }: Props = $props();

  const { addresses, deviceCount, isAlwaysOnLan } = $derived(status);
  const { host, hostname } = $derived(new URL(guestUrl));
  const isPublic = $derived(status.publicUrl !== null);
  const isAddressLost = $derived(
    !isPublic && !addresses.some(({ address }) => address === hostname),
  );

  const moveTo = (address: string | null): void =>
    void sharing.change({ kind: 'shareOnLan', address });
</script>

<div aria-live="polite">
  {#if isAddressLost}
    <p class="error">This computer has left that network.</p>
    <button class="link" onclick={() => moveTo(null)}>Share on the current network</button>
  {:else if isPublic && sharing.check === null && deviceCount === 0}
    <p class="muted">Checking the address…</p>
  {:else if isPublic && sharing.check?.problem}
    <p class="error">{sharing.check.problem}</p>
    <button class="link" onclick={() => sharing.checkPublicUrl()}>Check again</button>
  {:else if deviceCount > 0}
    <p class="joined">
      <Check />{deviceCount === 1 ? '1 device joined' : `${deviceCount} devices joined`}
    </p>
  {:else if isPublic}
    <p class="muted">The address reaches this server. No device yet.</p>
  {:else}
    {#if status.isolation !== undefined}
      <p>
        {status.isolation === 'wsl'
          ? 'Phones cannot reach this address inside WSL. Turn on mirrored networking, or use a public address.'
          : 'Phones may not reach this address inside a container. Publish the port, and use the host’s address as the public address.'}
        <a href={docsUrl('sharing#containers-wsl-and-ssh')} target="_blank">How?</a>
      </p>
    {/if}
    <details>
      <summary>No device yet. What to check</summary>
      <ul class="muted">
        <li>The phone is on the same Wi-Fi, with its VPN off.</li>
        <li>This computer’s firewall lets Node accept connections.</li>
        <li>
          Guest and conference Wi-Fi often isolates devices. Use a hotspot or a public address.
        </li>
      </ul>
    </details>
  {/if}
</div>
<div class="row">
  {#if isPublic || isAddressLost || addresses.length === 1}
    <span class="muted" translate="no">{host}</span>
  {:else}
    <select aria-label="Network address" translate="no" bind:value={() => hostname, moveTo}>
      {#each addresses as { address, name } (`${name} ${address}`)}
        <option value={address}>{address} ({name})</option>
      {/each}
    </select>
  {/if}
  {#if isPublic || !isAlwaysOnLan}
    <button class="link" onclick={onstop}>Stop sharing</button>
  {/if}
</div>

<style>
  .joined {
    display: flex;
    gap: var(--space-1);
    align-items: center;
    padding: 0.125rem var(--space-3);
    border-radius: 1rem;
    background: var(--follower-soft);
    color: var(--follower);
    font-weight: 600;
  }

  .row {
    justify-content: center;
  }

  select {
    width: auto;
    max-width: 13rem;
  }

  ul {
    padding-left: var(--space-4);
    list-style: disc;
    text-align: start;
    text-wrap: wrap;
  }
</style>
