<!-- Says whether the browser may delete this server's data, and offers to request persistent storage. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import {
    evictsUnvisitedSites,
    queryStoragePersistence,
    requestPersistentStorage,
    type StoragePersistence,
  } from '../../../platform/browser/disk/storagePersistence.ts';

  interface Props {
    /** Neither this browser nor any connected server had data for the room. */
    startedEmpty: boolean;
  }

  const { startedEmpty }: Props = $props();

  const TEXTS: Readonly<Record<StoragePersistence, string>> = {
    kept: 'Storage is persistent: the browser keeps this data until you clear it.',
    mayBeDropped: 'The browser may delete this data when it runs out of space.',
    unknown: 'This browser does not say how long it keeps this data.',
  };

  let persistence: StoragePersistence | null = $state(null);
  let wasRequested = $state(false);

  /**
   * Queries the persistence, which can change because the first write requests persistent storage.
   */
  async function query(): Promise<void> {
    persistence = await queryStoragePersistence();
  }

  onMount(query);

  async function request(): Promise<void> {
    persistence = await requestPersistentStorage();
    wasRequested = true;
  }
</script>

<div class="note padded muted small">
  {#if startedEmpty}
    <p data-testid="first-visit">
      This server started empty: the browser had no data for this room at
      <span translate="no">{location.origin}</span>. Each host and port has its own storage.
    </p>
  {/if}
  {#if persistence !== null}
    <details ontoggle={query} data-testid="storage" data-promise={persistence}>
      <summary>How long the browser keeps this data</summary>
      {TEXTS[persistence]}
      {#if persistence !== 'kept'}
        Closing a private window deletes it.
        {#if evictsUnvisitedSites()}Safari also deletes it after seven days without a visit.{/if}
      {/if}
      {#if persistence === 'mayBeDropped'}
        {#if wasRequested}
          <span role="status">The browser declined to make it persistent.</span>
        {:else}
          <button class="link" onclick={request}>Request persistent storage</button>
        {/if}
      {/if}
    </details>
  {/if}
</div>

<style>
  .note {
    display: grid;
    flex: none;
    gap: var(--space-2);
    border-top: 1px solid var(--border);
  }
</style>
