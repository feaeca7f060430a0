<!-- The rarer ways to say where guests reach the room: another network address, or a public one. -->
<script lang="ts">
  import type {
    SharingCommand,
    SharingStatus,
  } from '../../../room/membership/signalling/sharingMessages.ts';
  import { docsUrl } from '../../base/util/pageUrl.ts';
  import type { SharingState } from './sharingState.svelte.ts';

  interface Props {
    sharing: SharingState;
    status: SharingStatus;
    /** Resolves with whether the command succeeded. */
    onshare: (command: SharingCommand) => Promise<boolean>;
  }

  const { sharing, status, onshare }: Props = $props();

  let isEntering = $state(false);
  let address = $state('');

  const { addresses, lanUrl, publicUrl } = $derived(status);
  const lanAddress = $derived(
    lanUrl === null || publicUrl !== null ? null : new URL(lanUrl).hostname,
  );

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (await onshare({ kind: 'setPublicUrl', url: address })) isEntering = false;
  }

  function showForm(isShown: boolean): void {
    isEntering = isShown;
    sharing.problem = null;
  }
</script>

{#if lanAddress !== null && addresses.length > 1}
  <label class="field small">
    Network address
    <select
      translate="no"
      bind:value={
        () => lanAddress, (chosen) => void sharing.change({ kind: 'shareOnLan', address: chosen })
      }
    >
      {#each addresses as { address, name } (`${name} ${address}`)}
        <option value={address}>{address} ({name})</option>
      {/each}
    </select>
  </label>
{/if}
{#if isEntering}
  <form class="stack small" onsubmit={submit}>
    <label class="field">
      <strong>Public address</strong>
      <input
        bind:value={address}
        {@attach (input) => input.focus()}
        inputmode="url"
        placeholder="https://rooms.example.org"
        maxlength="500"
        required
      />
    </label>
    <p class="muted">
      Run a <a href={docsUrl('hosting#from-anywhere')} target="_blank">tunnel or proxy</a> to
      <span translate="no">{location.host.replace('localhost', '127.0.0.1')}</span>, and enter its
      address.
    </p>
    <div class="row">
      <button>Use this address</button>
      <button type="button" class="ghost" onclick={() => showForm(false)}>Cancel</button>
    </div>
  </form>
{:else}
  <p class="small">
    <button class="link" onclick={() => showForm(true)}>
      {publicUrl === null ? 'Use a public address…' : 'Change the address…'}
    </button>
  </p>
{/if}
