<!-- A filterable table of all transactions. Only the rows on screen are fetched and rendered. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { zxidFromString } from '../../core/wire/ids.ts';
  import { pathText } from '../../events/narration/index.ts';
  import type { InspectionReport } from '../../inspect/data/inspection.ts';
  import type { TxnRow } from '../../inspect/data/txnRow.ts';
  import Zxid from '../../ui/base/design/Zxid.svelte';
  import { listKeys } from '../../ui/base/util/listKeys.ts';
  import { uniformRows, VirtualList } from '../../ui/base/util/virtualList.svelte.ts';
  import { preciseTimeOfDay } from '../../ui/base/util/timeText.ts';
  import { splitName } from '../../ui/views/znodes/nameParts.ts';
  import ZnodeName from '../../ui/views/znodes/ZnodeName.svelte';
  import type { DirectoryState } from './directoryState.svelte.ts';

  interface Props {
    directory: DirectoryState;
    report: InspectionReport;
  }

  const { directory, report }: Props = $props();

  const ROW_REM = 1.875;

  const list = new VirtualList({
    layout: () => uniformRows(ROW_REM),
    count: () => directory.matchCount,
  });
  let text = $state('');
  let type = $state('');
  /** The selected transaction's index among the filtered rows, or -1 if unknown. */
  let selectedRow = -1;

  const visibleCount = $derived(Math.ceil(list.height / ROW_REM));
  const selectedIndex = $derived(directory.detail?.row.index ?? -1);

  // Follows the slider, and keeps the selected row in view when the details below take up space.
  $effect(() => {
    if (selectedIndex < 0 || list.height === 0) return;
    untrack(() => {
      if (directory.matchCount === report.txnCount) selectedRow = selectedIndex;
      if (selectedRow >= 0) list.reveal(selectedRow);
    });
  });

  $effect(() => {
    const [from, count] = [list.from, visibleCount];
    untrack(() => void directory.loadRows(from, count));
  });

  function applyFilter(): void {
    list.scrollTo(0);
    selectedRow = -1;
    void directory.filter(text, type === '' ? null : [type], visibleCount);
  }

  async function select(row: TxnRow, at: number): Promise<void> {
    selectedRow = at;
    await directory.select(row);
  }

  async function moveTo(at: number): Promise<void> {
    await directory.loadRows(at, visibleCount);
    const row = directory.rows[at - directory.firstRow];
    if (row === undefined) return;
    list.reveal(at);
    await select(row, at);
  }

  const onkeydown = listKeys({
    at: () => selectedRow,
    count: () => directory.matchCount,
    go: moveTo,
    pageLength: () => visibleCount - 1,
  });
</script>

<div class="toolbar">
  <input
    type="search"
    bind:value={text}
    oninput={applyFilter}
    placeholder="Path, session or zxid"
    aria-label="Filter by path, session or zxid"
    data-testid="txn-filter"
  />
  <select
    bind:value={type}
    onchange={applyFilter}
    aria-label="Transaction type"
    data-testid="txn-type"
  >
    <option value="">All types</option>
    {#each report.types as option (option.type)}
      <option value={option.type}>{option.type} ({option.count.toLocaleString('en')})</option>
    {/each}
  </select>
  <span class="count muted small" data-testid="txn-count">
    {directory.matchCount.toLocaleString('en')} of {report.txnCount.toLocaleString('en')}
  </span>
</div>
<!-- The focus stays on the grid, because scrolling may remove a clicked row. -->
<div
  bind:this={list.element}
  bind:clientHeight={list.heightPixels}
  class="scroll"
  role="grid"
  tabindex="0"
  aria-label="Transactions"
  aria-rowcount={directory.matchCount}
  aria-activedescendant={
    directory.rows.some(({ index }) => index === selectedIndex) ? `txn:${selectedIndex}` : undefined
  }
  data-testid="txns"
  onscroll={list.onscroll}
  onfocusin={() => list.element?.focus({ preventScroll: true })}
  {onkeydown}
>
  <div style:height="{list.totalHeight}rem" translate="no">
    {#each directory.rows as row, index (row.index)}
      {const at = $derived(directory.firstRow + index)}
      <!-- svelte-ignore a11y_click_events_have_key_events (the grid handles the keys) -->
      <div
        id="txn:{row.index}"
        class="txn pick small"
        role="row"
        tabindex="-1"
        aria-rowindex={at + 1}
        aria-selected={row.index === selectedIndex}
        data-testid="txn"
        data-zxid={row.zxid}
        style:top="{at * ROW_REM}rem"
        style:height="{ROW_REM}rem"
        onclick={() => void select(row, at)}
      >
        <span role="gridcell"><Zxid value={zxidFromString(row.zxid)} /></span>
        <span role="gridcell" class="time mono muted">{preciseTimeOfDay(row.time)}</span>
        <span role="gridcell" class="type truncate">{row.type}</span>
        <span role="gridcell" class="content truncate">
          {#if row.paths.length > 0}
            <ZnodeName parts={splitName(row.paths.map(pathText).join(' '))} class="mono" />
          {/if}
          <span class="summary muted truncate">{row.summary}</span>
        </span>
      </div>
    {/each}
  </div>
</div>

<style>
  select {
    width: 9rem;
    flex: none;
  }

  .count {
    flex: none;
    padding-inline: var(--space-1);
    font-variant-numeric: tabular-nums;
  }

  .scroll {
    outline-offset: -2px;
  }

  .txn {
    position: absolute;
    inset-inline: var(--space-2);
    display: grid;
    grid-template-columns: minmax(5rem, max-content) max-content 6rem minmax(0, 1fr);
    gap: var(--space-3);
    align-items: center;
    padding-inline: var(--space-2);
  }

  .content {
    display: flex;
    gap: var(--space-1);
    align-items: baseline;
  }

  .summary {
    flex: 1;
  }

  .type {
    font-weight: 550;
  }

  @container (width < 32rem) {
    .txn {
      grid-template-columns: max-content 5.75rem minmax(0, 1fr);
      gap: var(--space-2);
    }

    .time {
      display: none;
    }

    select {
      width: 7rem;
    }
  }
</style>
