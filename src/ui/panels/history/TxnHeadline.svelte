<!-- Describes the transaction at the current position of a log in one sentence. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { zxidFromString } from '../../../core/wire/ids.ts';
  import type { TreeHistoryView } from '../../../inspect/data/treeHistory.ts';
  import Zxid from '../../base/design/Zxid.svelte';
  import { dateAndTime } from '../../base/util/timeText.ts';

  interface Props {
    page: TreeHistoryView;
    /** Shown after the zxid and the time. */
    children?: Snippet;
  }

  const { page, children }: Props = $props();

  const txn = $derived(page.txn);
</script>

<div>
  <p class="row muted small">
    <span data-testid="history-current"><Zxid value={zxidFromString(page.zxid)} /></span>
    {#if txn !== null && txn.time !== null}<time>{dateAndTime(txn.time)}</time>{/if}
    {@render children?.()}
  </p>
  <p class="sentence" data-testid="txn-sentence">
    {#if txn !== null}
      {txn.sentence}
    {:else if page.moment === 0}
      Before the first transaction.
    {:else}
      The tree after this transaction, rebuilt from a snapshot.
    {/if}
  </p>
</div>

<style>
  .row {
    column-gap: var(--space-3);
    min-height: 1.5rem;
  }

  /* Two lines high, so that the panels below stay in place while the user scrubs. */
  .sentence {
    min-height: 2lh;
    font-size: var(--text-prose);
    font-weight: 550;
    overflow-wrap: anywhere;
  }
</style>
