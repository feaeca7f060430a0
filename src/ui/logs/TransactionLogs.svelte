<!-- Each server's transaction log at the shown moment: one row per server and one column per zxid. -->
<script lang="ts">
  import { counterOf, epochOf, type Zxid } from '../../core/wire/ids.ts';
  import {
    chooseColumns,
    findCell,
    type GroupKind,
    type LogColumn,
    rangeOf,
  } from '../../events/txns/logGrid.ts';
  import { lastZxid } from '../../events/txns/logRuns.ts';
  import { findIndexAtTime } from '../../events/timeline/rows.ts';
  import { zxidText } from '../../events/text/zxidText.ts';
  import type { ClusterState } from '../state/clusterState.svelte.ts';
  import { pageSize } from '../util/pageSize.svelte.ts';
  import LogCell from './LogCell.svelte';
  import { chooseRows, type LogRow } from './logRows.ts';
  import LogLegend from './LogLegend.svelte';

  interface Props {
    cluster: ClusterState;
    /** Shows these rows and highlights these transactions, instead of the cluster's moment. */
    excerpt?: { readonly rows: readonly LogRow[]; readonly zxids: readonly Zxid[] };
    /** Shows only the rows. */
    isBare?: boolean;
  }

  const { cluster, excerpt, isBare = false }: Props = $props();

  /** Column widths, each including the gap after it. */
  const NAME_REM = 4.25;
  const COLUMN_REM = { txn: 6.25, collapsed: 5.25, sessions: 2.5, unlabelled: 5.25 } as const;
  /** If the log grows by more than this at once, nothing flashes. */
  const MAX_FLASH_COUNT = 3;

  /** How long after a gap in the events the rows count as approximate. */
  const SAMPLED_MS = 2_000;

  let width = $state(0);

  const rows = $derived(excerpt?.rows ?? chooseRows(cluster.servers, cluster.txnLogs.logs));
  const logs = $derived(rows.flatMap(({ log }) => log ?? []));
  const highlighted = $derived(excerpt?.zxids ?? cluster.highlight.zxids ?? []);

  /** The change in flight. It and the proposals after it need both quorums. */
  const change = $derived(cluster.nextVoters?.version ?? null);
  const isJoint = (zxid: Zxid): boolean =>
    change !== null && zxid >= change && epochOf(zxid) === epochOf(change);

  /** Skipped events make a server's row end earlier than its log does. */
  const isSampled = $derived.by(() => {
    if (cluster.version < 0) return false;
    const { gaps } = cluster.timeline;
    const gap = gaps[findIndexAtTime(gaps, cluster.nowMs - SAMPLED_MS)];
    return gap !== undefined && gap.fromMs <= cluster.nowMs;
  });

  const newestEpoch = $derived(
    Math.max(0, ...logs.map(({ runs }) => epochOf(lastZxid(runs))).map(Number)),
  );

  /** The labels of the current epoch may still arrive, so its unlabelled transactions keep their columns. */
  function kindOf(zxid: Zxid): GroupKind | null {
    const label = cluster.timeline.labels.find(zxid);
    if (label === null) return Number(epochOf(zxid)) < newestEpoch ? 'unlabelled' : null;
    return label.session === null ? null : 'sessions';
  }

  /** Session transactions are narrow and pale, so that the user's writes stand out. */
  const isMinor = (column: LogColumn): boolean =>
    column.kind === 'txn'
      ? kindOf(column.zxid) === 'sessions' && !highlighted.includes(column.zxid)
      : column.kind === 'sessions';

  const widthOf = (column: LogColumn): number =>
    COLUMN_REM[isMinor(column) ? 'sessions' : column.kind];

  const columns = $derived.by(() => {
    const availableWidth = width / pageSize.rem - NAME_REM;
    const pinned = change === null ? highlighted : [...highlighted, change];
    const options = { availableWidth, widthOf, kindOf, pinned };
    return chooseColumns(logs, options).map((column) => ({
      column,
      isNarrow: isMinor(column),
      last: rangeOf(column)[1],
      zxid: column.kind === 'txn' ? column.zxid : null,
    }));
  });
  const grid = $derived(
    rows.map((row) => ({
      ...row,
      cells: columns.map((shown) => ({
        ...shown,
        cell: row.log === null ? null : findCell(row.log, shown.column, logs),
      })),
    })),
  );

  /** Only the unusual marks that are on screen. The cluster view's legend has them all. */
  const marks = $derived.by(() => {
    const states = new Set(grid.flatMap(({ cells }) => cells.map(({ cell }) => cell?.state)));
    // Every write passes through this state, so its entry would flicker. After a restart of all servers, nobody knows what was committed.
    const isCommitKnown = logs.some(({ committed, isServing }) => isServing || committed > 0n);
    const showsLogged = isCommitKnown && !cluster.playhead.isLive && !cluster.playhead.isPlaying;
    const unusual = (['logged', 'snapshot', 'removed'] as const).filter(
      (state) => states.has(state) && (state !== 'logged' || showsLogged),
    );
    return columns.some(({ last }) => isJoint(last)) ? [...unusual, 'joint' as const] : unusual;
  });

  const newestZxid = $derived(columns.at(-1)?.last ?? null);
  let previousZxid: Zxid | null = null;
  /** The transactions that the last step forward has added. */
  const newZxids = $derived.by(() => {
    const [before, newest] = [previousZxid, newestZxid];
    previousZxid = newest;
    if (before === null || newest === null) return null;
    const isSmallStep = newest - before <= MAX_FLASH_COUNT || counterOf(newest) <= MAX_FLASH_COUNT;
    return isSmallStep ? { after: before } : null;
  });
  const isNew = (zxid: Zxid | null): boolean =>
    zxid !== null && newZxids !== null && zxid > newZxids.after;

  const lastDigits = (zxid: Zxid): string => zxidText(zxid).slice(-2);
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex (it scrolls) -->
<section
  class="scroll"
  tabindex="0"
  aria-label="Transaction logs"
  data-testid={excerpt === undefined ? 'logs' : 'replay-logs'}
>
  <div bind:clientWidth={width}></div>
  <header hidden={isBare && !isSampled}>
    <h2>Transaction logs</h2>
    {#if isSampled}
      <p class="small muted">Sampled under load: rows may lag behind</p>
    {:else if columns.length > 0}
      <LogLegend {marks} />
    {:else if cluster.isBeforeJoining}
      <p class="small muted">Not known: this tab joined later</p>
    {:else}
      <p class="small muted">No transactions yet</p>
    {/if}
  </header>
  <table>
    <thead class={{ bare: isBare }}>
      <tr>
        <th scope="col" style:width="{NAME_REM}rem">zxid</th>
        {#each columns as { column, last, isNarrow }, index (index)}
          <th
            scope="col"
            class={['zxid', { joint: isJoint(last) }]}
            style:width="{widthOf(column)}rem"
          >
            {#if column.kind === 'collapsed'}
              <span class="visually-hidden">Earlier transactions</span>
            {:else if isNarrow}
              <span translate="no">…{lastDigits(last)}</span>
            {:else if column.kind !== 'txn'}
              <span translate="no">…{lastDigits(column.first)}–{lastDigits(column.last)}</span>
            {:else}
              <span translate="no">{zxidText(column.zxid)}</span>
            {/if}
            {#if isJoint(last)}<span class="visually-hidden">needs both quorums</span>{/if}
          </th>
        {/each}
        <td></td>
      </tr>
    </thead>
    <tbody>
      {#each grid as { sid, name, note, isStale, cells }, rowIndex (sid)}
        <tr class={{ stale: isStale }} data-testid="log-row" data-sid={sid}>
          <th scope="row" title={note}>{name}</th>
          <!-- Under load every column changes at once, so cells are reused. A new element restarts the flash. -->
          {#each cells as { column, zxid, cell, isNarrow }, index (isNew(zxid) ? zxid : index)}
            <td>
              {#if cell !== null}
                <LogCell
                  {column}
                  {isNarrow}
                  state={cell.state}
                  count={cell.count}
                  label={zxid === null ? null : cluster.timeline.labels.find(zxid, cell.writtenMs)}
                  isNew={isNew(zxid)}
                  isHighlighted={zxid !== null && highlighted.includes(zxid)}
                  isTabStop={grid.findIndex((row) => row.cells[index]?.cell) === rowIndex}
                  onselect={zxid === null || excerpt !== undefined || cell.state === 'unknown'
                    ? null
                    : () =>
                        cluster.replays.open({ kind: 'write', zxid, atMs: cluster.playhead.atMs })}
                />
              {/if}
            </td>
          {/each}
          <td>
            {#if columns.length === 0}<div class="slot"></div>{/if}
          </td>
        </tr>
      {/each}
    </tbody>
  </table>
</section>

<style>
  section {
    flex: 0 1 auto;
    padding: 0.625rem 1.125rem;
    overflow-x: hidden;
    outline-offset: -2px;
  }

  header {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--space-3);
    align-items: center;
    justify-content: space-between;
  }

  th.joint span {
    border-bottom: 0.1875rem double;
    color: var(--accent);
    font-weight: 600;
  }

  table {
    margin-top: 0.125rem;
    table-layout: fixed;
  }

  th,
  td {
    height: 1.9375rem;
    padding: 0 var(--space-1) 0 0;
    font-weight: 550;
    white-space: nowrap;
  }

  thead :is(th, td) {
    height: 1.375rem;
    border: 0;
  }

  /* It still gives the columns their widths. */
  .bare {
    visibility: collapse;
  }

  .zxid {
    font: 400 0.6875rem var(--font-mono);
    text-align: center;
  }

  tr > td:last-child {
    padding: 0;
  }

  .slot {
    width: 6rem;
    height: 1.625rem;
    border-radius: 0.375rem;
    background: var(--bg);
  }

  tbody tr:not([data-sid]) th {
    font-size: var(--text-xs);
  }

  .stale th {
    color: var(--text-muted);
    font-weight: 400;
  }
</style>
