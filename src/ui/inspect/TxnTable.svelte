<!-- A table of all transactions in the logs. Only the visible rows are fetched and drawn. -->
<script lang="ts">
  import type { InspectionReport } from '../../inspect/data/inspection.ts';
  import type { TxnRow } from '../../inspect/data/txnRow.ts';
  import { preciseTimeOfDay } from '../util/timeText.ts';
  import { listKeys } from '../util/listKeys.ts';
  import { pageSize } from '../util/pageSize.svelte.ts';
  import type { InspectState } from './inspectState.svelte.ts';

  interface Props {
    inspect: InspectState;
    report: InspectionReport;
  }

  const { inspect, report }: Props = $props();

  /** The row height; the same as in the style below. */
  const ROW_REMS = 1.75;

  let list: HTMLElement;
  let height = $state(400);
  let text = $state('');
  let type = $state('');

  /** The index of the picked transaction in the filtered list; -1 if unknown. */
  let pickedAt = $state(-1);

  const rowPixels = $derived(ROW_REMS * pageSize.rem);
  const rowsOnScreen = $derived(Math.ceil(height / rowPixels));
  const picked = $derived(inspect.detail?.row.index ?? -1);

  function refilter(): void {
    list.scrollTop = 0;
    pickedAt = -1;
    void inspect.filter(text, type === '' ? null : [type]);
  }

  /** Uses `currentTarget`, since a scroll event can arrive after the table was removed. */
  function scrolled({ currentTarget }: { currentTarget: Element }): void {
    const from = Math.floor(currentTarget.scrollTop / rowPixels);
    const to = from + rowsOnScreen;
    const areFetched = inspect.rowsFrom <= from && to <= inspect.rowsFrom + inspect.rows.length;
    if (!areFetched) void inspect.showRows(from, rowsOnScreen);
  }

  async function pick(row: TxnRow, at: number): Promise<void> {
    pickedAt = at;
    await inspect.pick(row);
  }

  async function go(at: number): Promise<void> {
    const isFetched = inspect.rowsFrom <= at && at < inspect.rowsFrom + inspect.rows.length;
    if (!isFetched) await inspect.showRows(at, rowsOnScreen);
    const row = inspect.rows[at - inspect.rowsFrom];
    if (row === undefined) return;
    const top = at * rowPixels;
    if (top < list.scrollTop) list.scrollTop = top;
    else if (top + rowPixels > list.scrollTop + height) list.scrollTop = top + rowPixels - height;
    await pick(row, at);
  }

  /** Moves the focus from a clicked row to the list. Scrolling can remove the row, and the keys would stop working. */
  const keepFocus = (): void => list.focus({ preventScroll: true });

  const walk = listKeys({
    at: () => pickedAt,
    count: () => inspect.shownCount,
    go,
    pageLength: () => rowsOnScreen - 1,
  });

  const place = (row: TxnRow): string => `${row.file}, byte ${row.offset}`;
</script>

<section class="card" aria-labelledby="txns">
  <header class="row">
    <h2 id="txns">Transactions</h2>
    <span class="muted" data-testid="txn-count">
      {inspect.shownCount.toLocaleString('en')} of {report.txnCount.toLocaleString('en')}
    </span>
  </header>
  <div class="row filters">
    <label>
      <span class="visually-hidden">Filter by path, session or zxid</span>
      <input
        bind:value={text}
        oninput={refilter}
        placeholder="path, session or zxid"
        data-testid="txn-filter"
      />
    </label>
    <label>
      <span class="visually-hidden">Type of transaction</span>
      <select bind:value={type} onchange={refilter} data-testid="txn-type">
        <option value="">all types</option>
        {#each report.types as each (each.type)}
          <option value={each.type}>{each.type} ({each.count.toLocaleString('en')})</option>
        {/each}
      </select>
    </label>
  </div>
  <div
    bind:this={list}
    bind:clientHeight={height}
    class="list"
    role="grid"
    tabindex="0"
    aria-labelledby="txns"
    aria-rowcount={inspect.shownCount}
    aria-activedescendant={picked >= 0 ? `txn:${picked}` : undefined}
    data-testid="txns"
    onscroll={scrolled}
    onkeydown={walk}
    onfocusin={keepFocus}
  >
    <div class="all" style:height="{inspect.shownCount * rowPixels}px">
      {#each inspect.rows as row, index (row.index)}
        <!-- svelte-ignore a11y_click_events_have_key_events (the grid itself has the keys) -->
        <div
          id="txn:{row.index}"
          class="txn pick"
          role="row"
          tabindex="-1"
          aria-rowindex={inspect.rowsFrom + index + 1}
          aria-selected={row.index === picked}
          data-testid="txn"
          data-zxid={row.zxid}
          title={place(row)}
          style:top="{(inspect.rowsFrom + index) * rowPixels}px"
          onclick={() => void pick(row, inspect.rowsFrom + index)}
        >
          <span role="gridcell" class="mono">{row.zxid}</span>
          <span role="gridcell" class="mono muted">{preciseTimeOfDay(row.time)}</span>
          <span role="gridcell" class="type">{row.type}</span>
          <span role="gridcell" class="what">
            <span class="mono">{row.paths.join(' ')}</span>
            <span class="muted">{row.summary}</span>
          </span>
        </div>
      {/each}
    </div>
  </div>
</section>

<style>
  section {
    display: grid;
    gap: var(--space-3);
  }

  header {
    justify-content: space-between;
  }

  .filters label {
    flex: 1 1 10rem;
  }

  .list {
    height: 26rem;
    overflow: auto;
    border-radius: var(--radius);
  }

  .all {
    position: relative;
  }

  .txn {
    position: absolute;
    display: grid;
    grid-template-columns: 9rem 7.5rem 8rem minmax(0, 1fr);
    gap: var(--space-3);
    align-items: center;
    width: 100%;
    height: 1.75rem;
    padding-inline: var(--space-2);
    font-size: var(--text-sm);
    white-space: nowrap;
  }

  .what {
    overflow: hidden;
    text-overflow: ellipsis;
  }

  @media (max-width: 40rem) {
    .txn {
      grid-template-columns: 8rem 6rem minmax(0, 1fr);
    }

    .txn .muted {
      display: none;
    }
  }
</style>
