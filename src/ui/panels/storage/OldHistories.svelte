<!-- The histories that this browser's servers had before a leader's TRUNC or SNAP. -->
<script lang="ts">
  import { parseDiskDatabaseName } from '../../../platform/browser/disk/diskRecords.ts';
  import { sizeText } from '../../base/util/sizeText.ts';
  import { describeHistory, watchOldHistories } from './oldHistories.svelte.ts';
  import type { StorageState } from './storageState.svelte.ts';
  import { sumBytes } from './storedFiles.ts';

  const { storage }: { storage: StorageState } = $props();

  // svelte-ignore state_referenced_locally (the tab's storage never changes)
  const { room } = parseDiskDatabaseName(storage.server.directory.databaseName);
  const stored = watchOldHistories(room);
  const histories = $derived(stored.value.filter(({ files }) => files.length > 0).reverse());
</script>

{#if histories.length > 0}
  <section class="stack" aria-labelledby="old-histories">
    <h2 id="old-histories">Old histories</h2>
    <p class="muted small">
      A server keeps its data before a leader replaces it, because the leader may lack a write. An
      old history opens as a new room, and this room stays as it is.
    </p>
    <ul>
      {#each histories as history (`${history.sid} ${history.folder}`)}
        <li class="row" data-testid="old-history">
          <span class="grow">
            {describeHistory(history)}
            <span class="muted small">{sizeText(sumBytes(history.files))}</span>
          </span>
          <button
            class="small"
            disabled={storage.work.running !== null}
            onclick={() => void storage.openHistory(history)}
          >
            Open as a new room
          </button>
        </li>
      {/each}
    </ul>
  </section>
{/if}

<style>
  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }

  li {
    padding-block: var(--space-2);
    border-top: 1px solid var(--border);
  }

  .grow {
    display: grid;
  }
</style>
