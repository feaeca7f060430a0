<!-- The differences between two zxids: every created, deleted or changed node, and each one before and after. -->
<script lang="ts">
  import type { Remote } from 'comlink';
  import type { HistoryReport, TreeHistory } from '../../inspect/data/treeHistory.ts';
  import ChangeDetail from './ChangeDetail.svelte';
  import ChangeMark from './ChangeMark.svelte';
  import { CHANGE_SHAPES } from './changeShapes.ts';
  import { Comparison } from './comparison.svelte.ts';
  import { floorZxid, parseZxid } from './historyText.ts';

  interface Props {
    history: Remote<TreeHistory>;
    report: HistoryReport;
    /** The zxid of the shown moment, which a button copies into the form. */
    here: string;
  }

  const { history, report, here }: Props = $props();

  const comparison = new Comparison();

  // Initial values for the user to change: from the shown moment to the end, or everything if that is the end.
  // svelte-ignore state_referenced_locally
  let from = $state(here === report.lastZxid ? floorZxid(report) : here);
  // svelte-ignore state_referenced_locally
  let to = $state(report.lastZxid ?? here);
  let text = $state('');
  let problem: string | null = $state(null);

  const result = $derived(comparison.result);

  const countsText = $derived(
    (result?.counts ?? [])
      .filter(({ count }) => count > 0)
      .map(({ kind, count }) => {
        const { shape, word } = CHANGE_SHAPES[kind];
        return `${shape} ${count.toLocaleString('en')} ${word}`;
      })
      .join(', ') || 'no node differs',
  );

  async function compare(): Promise<void> {
    const one = parseZxid(from);
    const other = parseZxid(to);
    problem =
      one === null || other === null
        ? 'Two zxids are needed, each up to sixteen hexadecimal digits.'
        : null;
    if (one !== null && other !== null) await comparison.compare(history, one, other, text);
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    void compare();
  }
</script>

<section class="compare" aria-labelledby="compare" data-testid="compare">
  <h3 id="compare">What changed between two zxids</h3>
  {#snippet zxidField(
    name: 'from' | 'to',
    word: string,
    value: string,
    use: (zxid: string) => void,
  )}
    <label for="compare-{name}">{word}</label>
    <input
      id="compare-{name}"
      class="mono"
      {value}
      oninput={(event) => use(event.currentTarget.value)}
      spellcheck="false"
      autocomplete="off"
      data-testid="compare-{name}"
    />
    <button type="button" onclick={() => use(here)} data-testid="compare-{name}-here">
      {name === 'from' ? 'From here' : 'To here'}
    </button>
  {/snippet}
  <form class="ends" onsubmit={submit}>
    {@render zxidField('from', 'After', from, (zxid) => (from = zxid))}
    {@render zxidField('to', 'up to', to, (zxid) => (to = zxid))}
    <label for="compare-path">Path</label>
    <input
      id="compare-path"
      class="mono"
      bind:value={text}
      placeholder="part of it"
      spellcheck="false"
      autocomplete="off"
      data-testid="compare-path"
    />
    <button class="primary" data-testid="compare-run">Compare</button>
  </form>
  {#if problem !== null}<p class="problem" role="alert">{problem}</p>{/if}
  <div role="status">
    {#if result !== null}
      <p data-testid="compare-counts">
        After <span class="mono">{result.fromZxid}</span> up to
        <span class="mono">{result.toZxid}</span>, {(result.to - result.from).toLocaleString('en')}
        {result.to - result.from === 1 ? 'transaction' : 'transactions'}:
        <strong>{countsText}</strong>
      </p>
    {/if}
  </div>
  {#if comparison.rows.length > 0}
    <div class="sides">
      <div>
        <ul aria-label="Nodes that differ">
          {#each comparison.rows as row (row.path)}
            <li>
              <button
                class="pick"
                aria-current={comparison.chosen?.path === row.path ? 'true' : undefined}
                onclick={() => void comparison.choose(history, row.path)}
                data-testid="compare-row"
                data-path={row.path}
                data-kind={row.kind}
              >
                <ChangeMark kind={row.kind} />
                <span class="mono path">{row.path}</span>
                <span class="muted">{CHANGE_SHAPES[row.kind].word}</span>
              </button>
            </li>
          {/each}
        </ul>
        {#if result !== null && result.rowCount > comparison.rows.length}
          <button onclick={() => void comparison.more(history)}>
            {(result.rowCount - comparison.rows.length).toLocaleString('en')} more
          </button>
        {/if}
      </div>
      {#if comparison.chosen === null}
        <p class="muted hint">Choose a node to see it before and after.</p>
      {:else}
        <ChangeDetail difference={comparison.chosen} />
      {/if}
    </div>
  {/if}
</section>

<style>
  .compare {
    display: grid;
    gap: var(--space-3);
    min-width: 0;
    container-type: inline-size;
  }

  h3 {
    font-size: var(--text-md);
  }

  .ends {
    display: grid;
    grid-template-columns: repeat(2, auto minmax(8rem, 12rem) auto);
    gap: var(--space-2);
    align-items: center;
    justify-content: start;
  }

  .sides {
    display: grid;
    grid-template-columns: minmax(0, 2fr) minmax(0, 3fr);
    gap: var(--space-4);
  }

  ul {
    max-height: 24rem;
    margin: 0;
    padding: 0;
    overflow: auto;
    list-style: none;
  }

  li button {
    grid-template-columns: 1.25rem minmax(0, 1fr) auto;
    gap: var(--space-2);
  }

  .path {
    overflow-wrap: anywhere;
  }

  @container (width < 44rem) {
    .sides {
      grid-template-columns: minmax(0, 1fr);
    }

    .ends {
      grid-template-columns: auto minmax(0, 1fr) auto;
      justify-content: stretch;
    }
  }
</style>
