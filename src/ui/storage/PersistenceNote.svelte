<!-- Says whether the browser may delete this server's data, with a button to prevent it, and why the disk is empty. -->
<script lang="ts">
  import {
    requestPersistentStorage,
    evictsUnvisitedSites,
    type StoragePersistence,
    queryStoragePersistence,
  } from '../../platform/browser/disk/storagePersistence.ts';

  interface Props {
    /** Neither this browser nor any present server had data of the room. */
    isEmptied: boolean;
  }

  const { isEmptied }: Props = $props();

  const WORDS = {
    kept: 'The browser has promised to keep this server’s disk.',
    mayBeDropped: 'When space runs short, the browser may delete this server’s data.',
    unknown: 'This browser does not say how long it keeps this server’s disk.',
  } as const;

  let promise: StoragePersistence | null = $state(null);
  let hasAsked = $state(false);

  $effect(() => {
    void queryStoragePersistence().then((known) => (promise = known));
  });

  async function ask(): Promise<void> {
    promise = await requestPersistentStorage();
    hasAsked = true;
  }
</script>

{#if isEmptied}
  <p class="muted" data-testid="first-visit">
    It began empty: this browser had nothing of this room at {location.origin}. Data stays with the
    address and port where it was written, a private window forgets it, and Safari deletes it after
    seven days without a visit.
  </p>
{/if}
{#if promise !== null}
  <p class="muted row" data-testid="storage" data-promise={promise}>
    <span>
      {WORDS[promise]}
      {#if promise !== 'kept' && !isEmptied}
        A private window forgets it when closed.
        {#if evictsUnvisitedSites()}Safari also deletes it after seven days without a visit.{/if}
      {/if}
    </span>
    {#if promise === 'mayBeDropped'}
      {#if hasAsked}
        <span>The browser was asked, and did not promise.</span>
      {:else}
        <button onclick={ask}>Ask the browser to keep it</button>
      {/if}
    {/if}
  </p>
{/if}

<style>
  p {
    flex: 1 1 15rem;
    font-size: var(--text-sm);
  }
</style>
