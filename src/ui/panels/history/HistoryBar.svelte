<!-- Moves through a transaction log: step buttons, a slider with the epochs, and a field to jump to a zxid. -->
<script lang="ts">
  import ChevronLeft from '@lucide/svelte/icons/chevron-left';
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import type { Snippet } from 'svelte';
  import type { HistoryReport, TreeHistoryView } from '../../../inspect/data/treeHistory.ts';
  import { epochColor } from '../../base/design/epochColor.ts';
  import ErrorText from '../../base/design/ErrorText.svelte';
  import IconButton from '../../base/design/IconButton.svelte';
  import Slider from '../../views/timeline/Slider.svelte';
  import { findZxidProblem, parseZxid, type ZxidRange } from './historyText.ts';

  interface Props {
    page: TreeHistoryView | null;
    txnCount: number;
    range: ZxidRange;
    epochs: HistoryReport['epochs'];
    /** The number of transactions before the first of `epochs`. */
    offset?: number;
    /** Transactions after this many are marked as uncommitted. */
    committedCount?: number | null;
    /** `position` is the number of transactions applied. */
    onseek: (position: number) => void;
    onzxid: (zxid: string) => void;
    children?: Snippet;
  }

  const {
    page,
    txnCount,
    range,
    epochs,
    offset = 0,
    committedCount = null,
    onseek,
    onzxid,
    children,
  }: Props = $props();

  let zxidInput = $state('');
  let problem: string | null = $state(null);

  const position = $derived(page?.moment ?? 0);
  const marks = $derived.by(() => {
    const lastCommitted = committedCount ?? txnCount;
    let end = offset;
    const spans = epochs.map(({ epoch, count }) => ({
      at: end,
      until: Math.min(lastCommitted, (end += count)),
      color: epochColor(epoch),
      caption: `Epoch ${epoch}`,
    }));
    const pending = {
      at: lastCommitted,
      until: txnCount,
      color: 'var(--wire)',
      caption: 'Uncommitted',
    };
    return [...spans, pending].filter(({ at, until }) => at < until);
  });

  function jump(event: SubmitEvent): void {
    event.preventDefault();
    const zxid = parseZxid(zxidInput);
    problem = findZxidProblem(zxidInput, range);
    if (zxid !== null && problem === null) onzxid(zxid);
  }
</script>

<div class="row">
  <div class="track">
    <IconButton
      icon={ChevronLeft}
      label="Previous transaction"
      disabled={position === 0}
      onclick={() => onseek(position - 1)}
      data-testid="history-back"
    />
    <IconButton
      icon={ChevronRight}
      label="Next transaction"
      disabled={position >= txnCount}
      onclick={() => onseek(position + 1)}
      data-testid="history-forward"
    />
    <Slider
      min={0}
      max={txnCount}
      step={1}
      value={position}
      label="Position in the log"
      valueText={
        position === 0
          ? 'Before the first transaction'
          : `Transaction ${position} of ${txnCount}, zxid ${page?.zxid}. ${page?.txn?.sentence ?? ''}`
      }
      {marks}
      onchange={onseek}
      testid="history-scrub"
    />
  </div>
  <span class="position muted small" data-testid="history-position">
    {position.toLocaleString('en')} of {txnCount.toLocaleString('en')}
  </span>
  <form onsubmit={jump}>
    <input
      class="mono"
      bind:value={zxidInput}
      oninput={() => (problem = null)}
      placeholder="Go to zxid"
      aria-label="Go to zxid"
      aria-invalid={problem !== null}
      spellcheck="false"
      autocomplete="off"
      data-testid="history-zxid"
    />
  </form>
  {@render children?.()}
</div>
{#if problem !== null}<ErrorText>{problem}</ErrorText>{/if}

<style>
  .row {
    justify-content: end;
    column-gap: var(--space-3);
  }

  .track {
    display: flex;
    flex: 1 1 18rem;
    gap: var(--space-1);
    align-items: center;
    padding-inline-end: var(--space-2);
  }

  .position {
    min-width: 4rem;
    text-align: end;
    font-variant-numeric: tabular-nums;
  }

  form {
    width: 7.5rem;
  }
</style>
