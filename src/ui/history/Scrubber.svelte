<!-- Navigation through the log: a slider over all transactions, buttons for steps and ends, and a field for a zxid. -->
<script lang="ts">
  import type { HistoryReport } from '../../inspect/data/treeHistory.ts';
  import type { HistoryState } from './historyState.svelte.ts';
  import { parseZxid } from './historyText.ts';
  import Icon from '../util/Icon.svelte';

  interface Props {
    history: HistoryState;
    report: HistoryReport;
  }

  const { history, report }: Props = $props();

  /** Smallest part of the strip that has space for an epoch's label. */
  const MIN_LABEL_SHARE = 0.08;

  let zxidInput = $state('');
  let problem: string | null = $state(null);

  const page = $derived(history.tree.page);
  const moment = $derived(page?.moment ?? 0);
  const count = $derived(report.txnCount);
  const valueText = $derived(
    page === null || page.txn === null
      ? 'before the first transaction'
      : `transaction ${moment} of ${count}, zxid ${page.zxid}: ${page.txn.sentence}`,
  );
  /** The part of the strip with transactions that are not committed yet. */
  const uncommittedShare = $derived(
    history.committed === null || count === 0 ? 0 : (count - history.committed) / count,
  );

  function go(event: SubmitEvent): void {
    event.preventDefault();
    const zxid = parseZxid(zxidInput);
    problem = zxid === null ? 'A zxid is up to sixteen hexadecimal digits, as 0x100000003.' : null;
    if (zxid !== null) void history.goToZxid(zxid);
  }
</script>

<div class="scrubber">
  <div class="row">
    <button
      disabled={moment === 0}
      onclick={() => void history.goTo(0)}
      data-testid="history-first"
    >
      <Icon name="first" /> First
    </button>
    <button
      disabled={moment === 0}
      onclick={() => void history.goTo(moment - 1)}
      data-testid="history-back"
    >
      <Icon name="back" /> Back
    </button>
    <button
      disabled={moment >= count}
      onclick={() => void history.goTo(moment + 1)}
      data-testid="history-forward"
    >
      Forward <Icon name="forward" />
    </button>
    <button
      disabled={moment >= count}
      onclick={() => void history.goTo(count)}
      data-testid="history-last"
    >
      Last <Icon name="last" />
    </button>
    <button
      class="follow"
      aria-pressed={history.following}
      onclick={() => void history.follow(!history.following)}
      data-testid="history-follow"
    >
      Follow the newest
    </button>
    <form class="row" onsubmit={go}>
      <label>
        <span class="visually-hidden">Go to a zxid</span>
        <input
          class="mono"
          bind:value={zxidInput}
          placeholder="0x100000003"
          spellcheck="false"
          autocomplete="off"
          aria-invalid={problem !== null}
          aria-describedby={problem === null ? undefined : 'history-zxid-problem'}
          data-testid="history-zxid"
        />
      </label>
      <button>Go</button>
    </form>
  </div>
  {#if problem !== null}<p id="history-zxid-problem" class="problem" role="alert">{problem}</p>{/if}
  <div class="line">
    <input
      id="history-scrub"
      type="range"
      min="0"
      max={count}
      value={moment}
      aria-label="Transactions that had happened"
      aria-valuetext={valueText}
      oninput={(event) => void history.goTo(Number(event.currentTarget.value))}
      data-testid="history-scrub"
    />
    <div class="strip" aria-hidden="true">
      {#each report.epochs as { epoch, count: own }, index (index)}
        <span style:flex-grow={own} title="epoch {epoch}: {own} transactions">
          {own / count >= MIN_LABEL_SHARE ? `epoch ${epoch}` : ''}
        </span>
      {/each}
      {#if uncommittedShare > 0}<i style:width="{uncommittedShare * 100}%"></i>{/if}
    </div>
  </div>
  <p class="row ends">
    <span class="mono muted">{report.firstZxid ?? ''}</span>
    <span class="place" data-testid="history-place">
      <strong>{moment.toLocaleString('en')}</strong> of {count.toLocaleString('en')} transactions
    </span>
    <span class="mono muted">{report.lastZxid ?? ''}</span>
  </p>
</div>

<style>
  .scrubber {
    display: grid;
    gap: var(--space-2);
    min-width: 0;
  }

  .follow {
    margin-inline-end: auto;
  }

  label {
    width: 11rem;
  }

  input[type='range'] {
    display: block;
    padding: 0;
    accent-color: var(--accent);
  }

  .strip {
    position: relative;
    display: flex;
    gap: 2px;
    height: 1.4rem;
    overflow: hidden;
    border-radius: var(--radius);
    color: var(--text-muted);
    font-size: var(--text-sm);
    line-height: 1.4rem;
    text-align: center;
    white-space: nowrap;
  }

  .strip span {
    flex: 1 1 0;
    min-width: 1px;
    overflow: hidden;
    background: var(--surface-muted);
  }

  .strip span:nth-child(even) {
    background: var(--border);
    color: var(--text);
  }

  .strip i {
    position: absolute;
    inset: 0 0 0 auto;
    min-width: 3px;
    background: repeating-linear-gradient(-45deg, var(--leader) 0 2px, transparent 2px 6px);
  }

  .ends {
    justify-content: space-between;
    column-gap: var(--space-3);
    font-size: var(--text-sm);
  }

  @media (max-width: 40rem) {
    .follow {
      margin-inline-end: 0;
    }

    .place {
      order: -1;
      width: 100%;
    }
  }
</style>
