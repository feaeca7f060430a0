<!-- The files on this server's disk, with buttons to take a snapshot, to download a zip and to restore. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import type { Admin, Member, TabServerStatus } from '../../room/membership/admin.ts';
  import GlossaryTerm from '../design/GlossaryTerm.svelte';
  import Icon from '../util/Icon.svelte';
  import { sizeText } from '../util/sizeText.ts';
  import WorkBar from '../scheduling/WorkBar.svelte';
  import ErrorText from '../design/ErrorText.svelte';
  import RestoreDialog from './RestoreDialog.svelte';
  import TryInLab from './TryInLab.svelte';
  import { StorageState } from './storageState.svelte.ts';
  import { storedRows, totalBytesOf } from './storedFiles.ts';

  interface Props {
    server: Admin;
    status: TabServerStatus;
    members: readonly Member[];
  }

  const { server, status, members }: Props = $props();

  const MARKS = { log: '▤', snapshot: '◆', epoch: '#', other: '?' } as const;
  const KINDS = { log: 'log', snapshot: 'snapshot', epoch: 'epoch', other: 'other file' } as const;

  // The page's server never changes.
  // svelte-ignore state_referenced_locally
  const storage = new StorageState(
    server,
    () => new Worker(new URL('./storageWorker.ts', import.meta.url), { type: 'module' }),
  );
  let restore: RestoreDialog;

  const rows = $derived(storage.listing === null ? [] : storedRows(storage.listing));
  const busy = $derived(storage.work.running !== null);
  const groupCount = $derived(
    rows.reduce((sum, { kind, recordCount }) => sum + (kind === 'log' ? recordCount : 0), 0),
  );
  const facts = $derived([
    ['On disk', sizeText(totalBytesOf(rows))],
    ['Log groups', groupCount.toLocaleString('en')],
    ['acceptedEpoch', storage.listing?.acceptedEpoch ?? 'none'],
    ['currentEpoch', storage.listing?.currentEpoch ?? 'none'],
    ['This site may use', storage.space === null ? 'not said' : sizeText(storage.space.quotaBytes)],
  ]);

  onMount(() => storage.watch());
</script>

<section class="card" aria-labelledby="storage-title" data-testid="storage-view">
  <header class="row">
    <h2 id="storage-title">Storage of server {status.sid}</h2>
    <div class="row">
      <button
        disabled={busy || !status.serving}
        onclick={() => void storage.takeSnapshot()}
        data-testid="take-snapshot"
      >
        Take a snapshot
      </button>
      <button disabled={busy} onclick={() => void storage.download()} data-testid="download-zip">
        Download as zip
      </button>
      <button disabled={busy} onclick={() => restore.open()} data-testid="restore">
        Restore …
      </button>
      {#if status.stopped !== null}
        <button class="primary" onclick={() => server.directory.start()} data-testid="start-server">
          Start the server
        </button>
      {/if}
    </div>
  </header>

  <TryInLab take={() => storage.takeForLab()} />
  <WorkBar work={storage.work} countText={sizeText} />
  <div role="status" class="said">
    {#if storage.outcome !== null}
      <p class="marked" data-testid="storage-outcome">
        <Icon name="check" /><span>{storage.outcome}</span>
      </p>
    {/if}
    {#if storage.replaced !== null}
      <p class="row">
        <span>This tab still has the files that were here before.</span>
        <button onclick={() => restore.openReplaced(storage.replaced)} data-testid="undo-restore">
          Put them back …
        </button>
      </p>
    {/if}
  </div>
  {#each [storage.problem, storage.listProblem] as problem, index (index)}
    {#if problem !== null}<ErrorText testid="storage-problem">{problem}</ErrorText>{/if}
  {/each}

  <dl class="facts">
    {#each facts as [name, value] (name)}
      <div>
        <dt>{name}</dt>
        <dd>{value}</dd>
      </div>
    {/each}
  </dl>

  {#if storage.listing === null}
    <p role="status">Looking at this server’s files …</p>
  {:else if rows.length === 0}
    <p>Nothing lies here yet: this server has never loaded its data.</p>
  {:else}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex (a region that scrolls must be reachable by keyboard) -->
    <div class="wide" role="region" aria-label="Files" tabindex="0">
      <table>
        <thead>
          <tr>
            <th scope="col">File</th>
            <th scope="col" class="number">Groups</th>
            <th scope="col" class="number">Size</th>
            <th scope="col" class="part"><span class="visually-hidden">Part of the whole</span></th>
          </tr>
        </thead>
        <tbody>
          {#each rows as row (row.name)}
            <tr data-testid="stored-file" data-name={row.name} data-kind={row.kind}>
              <th scope="row">
                <span class="mark {row.kind}" role="img" aria-label={KINDS[row.kind]}>
                  {MARKS[row.kind]}
                </span>
                <span class="mono">{row.name}</span>
                <span class="holds muted">{row.holds}</span>
              </th>
              <td class="number">
                {row.kind === 'log' ? row.recordCount.toLocaleString('en') : ''}
              </td>
              <td class="number">{sizeText(row.sizeBytes)}</td>
              <td class="part" aria-label="{Math.round(row.share * 100)} %">
                <span class="bar {row.kind}" style:width="{row.share * 100}%"></span>
              </td>
            </tr>
          {/each}
        </tbody>
      </table>
    </div>
  {/if}
  <p class="muted">
    A log’s groups are what came to IndexedDB together. An ACK leaves only when its write is there,
    or in the server’s journal: a small file from which it follows within a second. Three
    <GlossaryTerm term="snapshot" text="snapshots" /> are kept, with the logs they need.
  </p>
</section>

<RestoreDialog bind:this={restore} {storage} {status} {members} />

<style>
  section {
    display: grid;
    gap: var(--space-3);
    min-width: 0;
  }

  header {
    justify-content: space-between;
  }

  .said:empty {
    display: none;
  }

  .said {
    display: grid;
    gap: var(--space-2);
  }

  .facts {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(8rem, 1fr));
    gap: var(--space-3);
    margin: 0;
  }

  .facts div {
    padding: var(--space-2) var(--space-3);
    border-radius: var(--radius);
    background: var(--surface-muted);
  }

  dt {
    color: var(--text-muted);
    font-size: var(--text-sm);
  }

  dd {
    margin: 0;
    font-size: var(--text-lg);
    font-weight: 650;
  }

  th,
  td {
    padding-block: var(--space-2);
    border-bottom: 1px solid var(--border);
  }

  tbody th {
    font-weight: inherit;
  }

  .holds {
    display: block;
    padding-inline-start: 1.25rem;
  }

  .part {
    width: 30%;
    min-width: 3rem;
    padding-inline-end: 0;
  }

  @media (max-width: 40rem) {
    .part {
      display: none;
    }
  }

  .mark {
    display: inline-block;
    width: 1.25rem;
  }

  .mark.log {
    color: var(--accent);
  }

  .mark.snapshot {
    color: var(--leader);
  }

  .bar {
    display: block;
    min-width: 2px;
    height: 0.6rem;
    border-radius: 2px;
    background: var(--text-muted);
  }

  .bar.log {
    background: var(--accent);
  }

  .bar.snapshot {
    background: var(--leader);
  }
</style>
