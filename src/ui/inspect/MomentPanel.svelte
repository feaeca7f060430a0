<!-- The tree after any transaction: a slider through the history, the tree, and the selected node. -->
<script lang="ts">
  import type { InspectionReport } from '../../inspect/data/inspection.ts';
  import TreeList from '../znodes/TreeList.svelte';
  import type { InspectState } from './inspectState.svelte.ts';
  import ComparePanel from '../history/ComparePanel.svelte';
  import { floorText } from '../history/historyText.ts';
  import NodeStory from '../history/NodeStory.svelte';
  import PastNode from '../history/PastNode.svelte';
  import GlossaryText from '../design/GlossaryText.svelte';
  import Icon from '../util/Icon.svelte';

  interface Props {
    inspect: InspectState;
    report: InspectionReport;
  }

  const { inspect, report }: Props = $props();

  const tree = $derived(inspect.tree);
  const page = $derived(tree.page);
  let comparing = $state(false);

  const baseText = $derived(
    page === null ? '' : page.base === null ? 'from an empty tree' : `from ${page.base}`,
  );
  const moment = $derived(page?.moment ?? 0);
  const count = $derived(report.txnCount.toLocaleString('en'));
</script>

<section class="card" aria-labelledby="moment">
  <header class="row">
    <h2 id="moment">
      The tree after <span class="mono" data-testid="moment">{page?.zxid ?? ''}</span>
    </h2>
    <span class="muted">
      {(page?.nodeCount ?? 0).toLocaleString('en')} nodes besides the root, {baseText}
    </span>
  </header>
  <div class="row scrub">
    <button
      aria-label="One transaction back"
      disabled={moment === 0}
      onclick={() => void tree.show(moment - 1)}
      data-testid="scrub-back"
    >
      <Icon name="back" />
    </button>
    <label>
      <span class="visually-hidden">How many transactions have happened</span>
      <input
        type="range"
        min="0"
        max={report.txnCount}
        value={moment}
        oninput={(event) => void tree.show(Number(event.currentTarget.value))}
        aria-valuetext="after {moment} of {report.txnCount} transactions, zxid {page?.zxid ??
          ''}: {page?.txn?.sentence ?? ''}"
        data-testid="scrub"
      />
    </label>
    <button
      aria-label="One transaction forward"
      disabled={moment >= report.txnCount}
      onclick={() => void tree.show(moment + 1)}
      data-testid="scrub-forward"
    >
      <Icon name="forward" />
    </button>
    <span class="muted" data-testid="scrub-place">{moment.toLocaleString('en')} of {count}</span>
  </div>
  {#if page !== null}
    <p class="sentence" data-testid="moment-sentence">
      {page.txn?.sentence ?? (moment === 0 ? 'Before the first transaction.' : '')}
    </p>
  {/if}
  {#if page?.lacksBeginning}
    <p class="problem" role="alert">
      <GlossaryText
        text="No snapshot holds what was before the first log, so this tree has only what these logs did."
      />
    </p>
  {/if}
  <TreeList {tree} labelledby="moment" />
  {#if page !== null}<PastNode {page} path={tree.selectedPath} />{/if}
  {#if inspect.history !== null && inspect.history.report.txnCount > 0}
    <NodeStory
      history={inspect.history.of}
      path={tree.selectedPath}
      txnCount={inspect.history.report.txnCount}
      zxid={page?.zxid ?? null}
      serverText={(sid) => `server ${sid}`}
      ongo={(zxid) => void inspect.showZxid(zxid)}
    />
    <div>
      <button
        aria-pressed={comparing}
        onclick={() => (comparing = !comparing)}
        data-testid="inspect-compare"
      >
        Compare two zxids
      </button>
    </div>
    {#if comparing}
      <ComparePanel
        history={inspect.history.of}
        report={inspect.history.report}
        here={page?.zxid ?? '0x0'}
      />
    {/if}
    <p class="muted">{floorText(inspect.history.report)}</p>
  {/if}
</section>

<style>
  section {
    display: grid;
    gap: var(--space-3);
  }

  header {
    justify-content: space-between;
  }

  .scrub {
    flex-wrap: nowrap;
    white-space: nowrap;
  }

  label {
    flex: 1;
    min-width: 0;
  }

  input {
    padding: 0;
    accent-color: var(--accent);
  }

  .sentence {
    overflow-wrap: anywhere;
  }
</style>
