<!-- The znodes in each server's memory at the moment shown, side by side, with the differences marked. -->
<script lang="ts">
  import { onDestroy, untrack } from 'svelte';
  import type { Attachment } from 'svelte/attachments';
  import { pathText } from '../../../../../events/narration/index.ts';
  import ErrorText from '../../../../../ui/base/design/ErrorText.svelte';
  import type { LabState } from '../labState.svelte.ts';
  import { hasReached } from '../runPosition.ts';
  import { type LabWorker, startLabWorker } from '../startLabWorker.ts';
  import { ServerTrees } from './serverTrees.svelte.ts';

  interface Props {
    lab: LabState;
    isActive?: boolean;
    startWorker?: () => LabWorker;
  }

  const { lab, isActive = true, startWorker = startLabWorker }: Props = $props();
  const id = $props.id();

  /** A long table slows playback, so only this many rows are rendered until the user scrolls to the end. */
  const FIRST_ROW_COUNT = 25;

  let showsAll = $state(false);
  const reader = new ServerTrees(() => startWorker());
  onDestroy(() => reader.stop());

  /** Without clients or imported data there are no znodes, and no Worker is needed. */
  const mayHaveData = $derived(lab.run.disks !== undefined || lab.clients.length > 0);
  /**
   * The effect below depends on this count, which changes only with an event or command. The position itself changes
   * in every frame.
   */
  const stepCount = $derived(lab.viewPosition.eventCount + lab.viewPosition.commandCount);

  $effect(() => {
    const { run } = lab;
    if (isActive && mayHaveData && stepCount >= 0)
      untrack(() => reader.request(run, lab.viewPosition));
  });

  const latest = $derived(mayHaveData ? reader.latest : null);
  const rows = $derived(latest?.trees.rows ?? []);
  const runningSids = $derived(latest?.trees.sids ?? []);
  const sids = $derived(lab.cluster.servers.map(({ sid }) => sid));
  const isStale = $derived.by(() => {
    if (latest === null) return mayHaveData;
    const { run, viewPosition: position, cluster } = lab;
    if (latest.run !== run || !hasReached(position, latest.position)) return true;
    return !cluster.playhead.isPlaying && !hasReached(latest.position, position);
  });

  const emptyText = $derived.by(() => {
    if (latest === null) return mayHaveData ? 'Reading the data…' : 'No znodes yet';
    return runningSids.length === 0 ? 'No server has data in memory right now' : 'No znodes yet';
  });

  const showAllWhenSeen: Attachment = (element) => {
    const observer = new IntersectionObserver((entries) => {
      if (entries.some(({ isIntersecting }) => isIntersecting)) showsAll = true;
    });
    observer.observe(element);
    return () => observer.disconnect();
  };

  const differs = (data: readonly (string | null)[]): boolean => new Set(data).size > 1;
  const differingCount = $derived(rows.filter(({ data }) => differs(data)).length);
  /** Whether at least half of the running servers have a different value. */
  const isMinority = (value: string | null, data: readonly (string | null)[]): boolean =>
    data.filter((each) => each === value).length * 2 <= data.length;
</script>

<section class="padded stack" aria-labelledby={id} aria-busy={isStale} data-testid="server-data">
  <div class="row">
    <h2 class="grow" {id}>Data on each server</h2>
    {#if differingCount > 0}
      <span class="tag accent">
        {differingCount === 1 ? '1 znode differs' : `${differingCount} znodes differ`}
      </span>
    {/if}
  </div>
  {#if reader.error !== null}
    <ErrorText>The data cannot be read. {reader.error}</ErrorText>
  {:else}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex (the keyboard must be able to scroll it) -->
    <div class="wide" role="group" aria-labelledby={id} tabindex="0">
      <table style:min-width="{7 + sids.length * 3.25}rem">
        <thead>
          <tr>
            <th scope="col">Znode</th>
            {#each sids as sid (sid)}
              <th scope="col">
                <span class={{ 'visually-hidden': sids.length > 3 }}>Server</span>
                {sid}
              </th>
            {/each}
          </tr>
        </thead>
        <tbody>
          {#each showsAll ? rows : rows.slice(0, FIRST_ROW_COUNT) as { path, data } (path)}
            <tr
              class={{
                differs: differs(data),
                highlight: lab.cluster.highlight.paths?.includes(path),
              }}
            >
              <th scope="row" class="mono truncate" title={path} translate="no">
                {pathText(path)}
              </th>
              {#each sids as sid (sid)}
                {const value = $derived(data[runningSids.indexOf(sid)])}
                {#if value === undefined}
                  <td class="muted truncate" title="This server has no data in memory">down</td>
                {:else}
                  <td class={['truncate', { minority: isMinority(value, data) }]} title={value}>
                    {#if value === null}
                      <i>none</i>
                    {:else}
                      <span class="mono" translate="no">
                        {value === '' ? '""' : value}
                      </span>
                    {/if}
                  </td>
                {/if}
              {/each}
            </tr>
          {:else}
            <tr>
              <td class="empty muted" colspan={sids.length + 1}>{emptyText}</td>
            </tr>
          {/each}
        </tbody>
      </table>
      {#if !showsAll && rows.length > FIRST_ROW_COUNT}
        <div class="more" {@attach showAllWhenSeen}></div>
      {/if}
    </div>
    {#if latest !== null && latest.trees.hiddenCount > 0}
      <p class="muted small">Znodes not shown: {latest.trees.hiddenCount.toLocaleString('en')}</p>
    {/if}
  {/if}
</section>

<style>
  section {
    gap: var(--space-2);
  }

  /* The delay keeps the table from flickering when the Worker answers quickly. */
  [aria-busy='true'] table {
    opacity: 0.4;
    transition: opacity 0.15s 0.15s;
  }

  table {
    table-layout: fixed;
    isolation: isolate;
  }

  th,
  td {
    height: 1.875rem;
    padding: 0 0.375rem;
  }

  th:first-child {
    width: 7rem;
    padding-left: 0;
  }

  /* This marker triggers the rendering of more rows, so it must stay in view when the table is scrolled sideways. */
  .more {
    position: sticky;
    left: 0;
    height: 1.875rem;
  }

  .empty {
    height: 4rem;
    text-align: center;
  }

  tbody th {
    font-size: var(--text-sm);
    font-weight: 600;
  }

  tbody tr + tr {
    border-top: 1px solid var(--surface-muted);
  }

  tr.highlight {
    outline-offset: -0.125rem;
  }

  .minority {
    border-radius: 0.375rem;
    background: var(--accent-soft);
    color: var(--accent);
    font-weight: 650;
  }
</style>
