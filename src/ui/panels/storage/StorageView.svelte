<!-- The files in this server's data directory, and the actions on them. -->
<script lang="ts">
  import ArchiveRestore from '@lucide/svelte/icons/archive-restore';
  import Camera from '@lucide/svelte/icons/camera';
  import Download from '@lucide/svelte/icons/download';
  import File from '@lucide/svelte/icons/file';
  import FlaskConical from '@lucide/svelte/icons/flask-conical';
  import Hash from '@lucide/svelte/icons/hash';
  import History from '@lucide/svelte/icons/history';
  import ScrollText from '@lucide/svelte/icons/scroll-text';
  import { onDestroy, untrack } from 'svelte';
  import type { Admin, TabServerStatus } from '../../../room/membership/admin.ts';
  import EmptyState from '../../base/design/EmptyState.svelte';
  import ErrorText from '../../base/design/ErrorText.svelte';
  import Menu from '../../base/design/Menu.svelte';
  import type { MenuItem } from '../../base/design/menuItems.ts';
  import Notice from '../../base/design/Notice.svelte';
  import type { HistoryStart } from '../history/historyState.svelte.ts';
  import WorkBar from '../../base/scheduling/WorkBar.svelte';
  import { sizeText } from '../../base/util/sizeText.ts';
  import { type BrowserDisks, listDisksToCompare } from './downloadSource.ts';
  import OldHistories from './OldHistories.svelte';
  import RestoreDialog from './RestoreDialog.svelte';
  import { makeStorageWorker } from './makeStorageWorker.ts';
  import { StorageState } from './storageState.svelte.ts';
  import { describeFiles, sumBytes } from './storedFiles.ts';
  import TryInLabDialog from './TryInLabDialog.svelte';

  interface Props {
    server: Admin & BrowserDisks;
    status: TabServerStatus;
    isActive: boolean;
    onhistory: (start?: HistoryStart) => void;
  }

  const { server, status, isActive, onhistory }: Props = $props();

  const ICONS = { log: ScrollText, snapshot: Camera, epoch: Hash, other: File };

  // svelte-ignore state_referenced_locally (the page's server never changes)
  const storage = new StorageState(server, makeStorageWorker);
  let dialog: 'restore' | 'lab' | null = $state(null);

  /**
   * Viewers may not read the files, which contain every value, including those that an ACL hides
   * from viewers.
   */
  const mayReadFiles = $derived(server.right !== 'watch');
  const files = $derived(storage.listing === null ? [] : describeFiles(storage.listing));
  const isBusy = $derived(storage.work.running !== null);
  const items: readonly MenuItem[] = $derived([
    {
      label: 'Take a snapshot',
      description: status.serving ? undefined : 'Only while the server is serving',
      icon: Camera,
      isDisabled: isBusy || !status.serving,
      testid: 'take-snapshot',
      onselect: () => void storage.takeSnapshot(),
    },
    {
      label: 'Restore…',
      icon: ArchiveRestore,
      isDisabled: isBusy,
      testid: 'restore',
      onselect: () => (dialog = 'restore'),
    },
    ...(mayReadFiles
      ? [
          {
            label: 'Try in the lab…',
            icon: FlaskConical,
            testid: 'try-in-lab',
            onselect: () => (dialog = 'lab'),
          },
        ]
      : []),
  ]);

  $effect(() => (isActive ? untrack(() => storage.poll()) : undefined));
  onDestroy(() => storage.close());
</script>

{#snippet start()}
  <button class="small" onclick={() => server.directory.start()} data-testid="start-server">
    Start the server
  </button>
{/snippet}

{#snippet downloadOwn()}
  <button class="small" onclick={() => void storage.download()} data-testid="download-own">
    Download this server’s damaged disk
  </button>
{/snippet}

<div data-testid="storage-view">
  <div class="toolbar">
    <h2 class="grow">Files</h2>
    {#if mayReadFiles}
      <button onclick={() => onhistory()} data-testid="open-history"><History />History</button>
      <button
        disabled={isBusy}
        onclick={() => void storage.download(listDisksToCompare(server))}
        data-testid="download-zip"
      >
        <Download />Download
      </button>
    {/if}
    <Menu label="More storage actions" {items} testid="storage-menu" />
  </div>
  <div class="stack content">
    <WorkBar work={storage.work} countText={sizeText} />
    {#if storage.message !== null}
      <Notice
        data-testid="storage-outcome"
        actions={
          storage.hasSkippedOwnDisk && status.hasUnreadableData !== true ? downloadOwn : undefined
        }
        ondismiss={() => (storage.message = null)}
      >
        {storage.message}
      </Notice>
    {/if}
    {#if status.stopped !== null}<Notice actions={start}>This server is stopped.</Notice>{/if}
    {#each [storage.error, storage.listingError] as error, index (index)}
      {#if error !== null}<ErrorText testid="storage-problem">{error}</ErrorText>{/if}
    {/each}

    {#if files.length > 0}
      <ul aria-label="Files">
        {#each files as { name, kind, description, sizeBytes, recordCount, zxid } (name)}
          {const Icon = $derived(ICONS[kind])}
          <li data-testid="stored-file" data-name={name} data-kind={kind}>
            <span class="glyph {kind}"><Icon /></span>
            <span class="grow">
              {#if zxid === null || !mayReadFiles}
                <b class="mono" translate="no">{name}</b>
              {:else}
                <button
                  class="link mono"
                  translate="no"
                  title="Open in History"
                  onclick={() => onhistory({ zxid, file: name, showsLog: kind !== 'snapshot' })}
                >
                  {name}
                </button>
              {/if}
              <span class="muted small">{description}</span>
            </span>
            <span class="size muted small">
              <span>{sizeText(sizeBytes)}</span>
              {#if kind === 'log'}
                <span title="Transactions are written to IndexedDB in batches">
                  {recordCount === 1 ? '1 batch' : `${recordCount.toLocaleString('en')} batches`}
                </span>
              {/if}
            </span>
          </li>
        {/each}
      </ul>
      <details class="muted small">
        <summary>{sizeText(sumBytes(files))} in IndexedDB</summary>
        <p>
          The files are in Apache ZooKeeper’s format.
          {#if storage.quotaBytes !== null}This site may use {sizeText(storage.quotaBytes)}.{/if}
          The server keeps three snapshots and the logs they need.
        </p>
      </details>
    {:else if storage.listing !== null}
      <EmptyState title="No files yet">The server creates them when it first starts.</EmptyState>
    {/if}
    {#if mayReadFiles}<OldHistories {storage} />{/if}
  </div>
</div>

{#if dialog === 'lab'}
  <TryInLabDialog copy={() => storage.copyForLab()} onclose={() => (dialog = null)} />
{:else if dialog !== null}
  <RestoreDialog {storage} onclose={() => (dialog = null)} />
{/if}

<style>
  .toolbar {
    padding-inline-start: var(--space-4);
  }

  .content {
    padding: 0 var(--space-4) var(--space-4);
  }

  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }

  li button {
    justify-self: start;
  }

  /* The whole row is the button's target. */
  li button::after {
    position: absolute;
    inset: 0;
    content: '';
  }

  li {
    position: relative;
    display: flex;
    gap: var(--space-3);
    align-items: center;
    padding-block: var(--space-2);
    border-bottom: 1px solid var(--border);
  }

  li > span {
    display: grid;
    overflow-wrap: anywhere;
  }

  .glyph {
    flex: none;
    place-content: center;
    width: 2rem;
    height: 2rem;
    border-radius: var(--radius);
    background: var(--surface-muted);
    color: var(--text-muted);
  }

  .log,
  .snapshot {
    background: var(--accent-soft);
    color: var(--accent);
  }

  .size {
    text-align: end;
    white-space: nowrap;
    font-variant-numeric: tabular-nums;
  }
</style>
