<!-- Compares the tree at two zxids: lists the znodes that differ, and shows the diff of the selected one. -->
<script lang="ts">
  import Crosshair from '@lucide/svelte/icons/crosshair';
  import type { Remote } from 'comlink';
  import { pathText } from '../../../events/narration/index.ts';
  import { formatCount } from '../../../core/base/formatCount.ts';
  import type { HistoryReport, TreeHistory } from '../../../inspect/data/treeHistory.ts';
  import EmptyState from '../../base/design/EmptyState.svelte';
  import ErrorText from '../../base/design/ErrorText.svelte';
  import IconButton from '../../base/design/IconButton.svelte';
  import ChangeMark from './ChangeMark.svelte';
  import { Comparison } from './comparison.svelte.ts';
  import { CHANGE_LABELS, findZxidProblem, parseZxid, rangeOf, startZxid } from './historyText.ts';
  import ZnodeDiff from './ZnodeDiff.svelte';

  interface Props {
    history: Remote<TreeHistory>;
    report: HistoryReport;
    /** The zxid of the current position. */
    zxid: string;
  }

  const { history, report, zxid }: Props = $props();

  const ENDS = [
    { end: 'from', label: 'From', hint: 'Compare from the current transaction' },
    { end: 'to', label: 'To', hint: 'Compare to the current transaction' },
  ] as const;

  const comparison = new Comparison();
  // svelte-ignore state_referenced_locally (initial values, which the user edits)
  const form = $state({
    from: zxid === report.lastZxid ? startZxid(report) : zxid,
    to: report.lastZxid ?? zxid,
    path: '',
  });
  let problem: string | null = $state(null);

  const result = $derived(problem === null ? comparison.result : null);
  const counts = $derived(
    (result?.counts ?? [])
      .filter(({ count }) => count > 0)
      .map(({ kind, count }) => `${count.toLocaleString('en')} ${CHANGE_LABELS[kind]}`),
  );

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    const [from, to] = [parseZxid(form.from), parseZxid(form.to)];
    const range = rangeOf(report);
    problem = findZxidProblem(form.from, range) ?? findZxidProblem(form.to, range);
    if (from !== null && to !== null && problem === null)
      void comparison.compare(history, from, to, form.path);
  }
</script>

<form class="row padded" onsubmit={submit}>
  {#each ENDS as { end, label, hint } (end)}
    <div class="end">
      <label class="field small">
        {label}
        <input
          class="mono"
          bind:value={form[end]}
          spellcheck="false"
          autocomplete="off"
          data-testid="compare-{end}"
        />
      </label>
      <IconButton
        icon={Crosshair}
        label={hint}
        onclick={() => (form[end] = zxid)}
        data-testid="compare-{end}-here"
      />
    </div>
  {/each}
  <label class="field small path">
    Path contains
    <input
      class="mono"
      bind:value={form.path}
      spellcheck="false"
      autocomplete="off"
      data-testid="compare-path"
    />
  </label>
  <button class="primary" data-testid="compare-run">Compare</button>
</form>
<div class="summary" role="status">
  {#if problem !== null}
    <ErrorText alert={false}>{problem}</ErrorText>
  {:else if result !== null}
    <p data-testid="compare-counts">
      <b>{counts.join(', ') || 'No differences'}</b>
      <span class="muted">
        in {formatCount(result.to - result.from, 'transaction')} between {result.fromZxid} and
        {result.toZxid}
      </span>
    </p>
  {/if}
</div>
{#if result === null}
  <EmptyState title="What changed between two zxids?">
    Compare them to list every znode that was created, changed or deleted.
  </EmptyState>
{:else if comparison.rows.length > 0}
  <div class="result">
    <ul aria-label="Znodes that differ">
      {#each comparison.rows as { path, kind } (path)}
        <li>
          <button
            class="pick"
            aria-current={comparison.selected?.path === path ? 'true' : undefined}
            onclick={() => void comparison.select(history, path)}
            data-testid="compare-row"
            data-path={path}
            data-kind={kind}
          >
            <span class="mono" translate="no">{pathText(path)}</span>
            <ChangeMark {kind} />
          </button>
        </li>
      {/each}
      {#if result.rowCount > comparison.rows.length}
        <li>
          <button class="ghost small" onclick={() => void comparison.loadMore(history)}>
            Show more ({(result.rowCount - comparison.rows.length).toLocaleString('en')})
          </button>
        </li>
      {/if}
    </ul>
    {#if comparison.selected === null}
      <p class="muted padded">Select a znode to see it before and after.</p>
    {:else}
      <ZnodeDiff diff={comparison.selected} />
    {/if}
  </div>
{/if}

<style>
  form,
  .end {
    display: flex;
    align-items: end;
  }

  .end {
    flex: 1 1 9.5rem;
  }

  .end label,
  .path {
    flex: 1 1 7rem;
  }

  input {
    font-size: inherit;
  }

  .summary {
    padding: 0 var(--space-4) var(--space-3);
  }

  .result {
    display: grid;
    flex: 1;
    grid-template: minmax(0, 1fr) / minmax(0, 5fr) minmax(0, 6fr);
    min-height: 12rem;
    border-top: 1px solid var(--border);
  }

  ul {
    margin: 0;
    padding: var(--space-2);
    overflow: auto;
    border-right: 1px solid var(--border);
    list-style: none;
  }

  button.pick {
    grid-template-columns: minmax(0, 1fr) auto;
    gap: var(--space-2);
    overflow-wrap: anywhere;
  }

  @container (width < 32rem) {
    .result {
      flex: none;
      grid-template: fit-content(12rem) auto / minmax(0, 1fr);
    }

    ul {
      border-right: 0;
    }
  }
</style>
