<!-- A node before and after a change: its data line by line, its versions and its access list. -->
<script lang="ts">
  import type { NodeReport } from '../../inspect/data/nodeReport.ts';
  import type { ZnodeDiff } from '../../inspect/data/treeHistory.ts';
  import { CHANGE_SHAPES } from './changeShapes.ts';
  import { sizeText } from '../util/sizeText.ts';
  import { dataDiff, isSameAfter } from './dataDiff.ts';

  interface Props {
    difference: ZnodeDiff;
  }

  const { difference }: Props = $props();

  const LINE_MARKS = {
    same: { shape: ' ', word: '' },
    added: { shape: '+', word: 'added: ' },
    removed: { shape: '−', word: 'removed: ' },
  } as const;

  const diff = $derived(dataDiff(difference.before?.data ?? null, difference.after?.data ?? null));

  /** A sentence about the data after the part that is compared line by line. */
  const remainderText = $derived(
    isSameAfter(difference, diff.comparedBytes ?? 0)
      ? 'What comes behind is the same.'
      : 'What comes behind differs too.',
  );

  const FACTS: readonly (readonly [string, (node: NodeReport) => string])[] = [
    ['version', ({ stat }) => String(stat.version)],
    ['aversion', ({ stat }) => String(stat.aversion)],
    ['access list', ({ acl }) => acl.join(', ')],
    ['children', ({ stat }) => String(stat.numChildren)],
    ['kind', ({ kind }) => kind],
    ['bytes', ({ stat }) => String(stat.dataLength)],
  ];

  const sides = $derived(
    [['before', difference.before] as const, ['after', difference.after] as const].flatMap(
      ([word, node]) => (node === null ? [] : [{ word, node }]),
    ),
  );
  const rows = $derived(
    FACTS.map(([name, text]) => ({ name, texts: sides.map(({ node }) => text(node)) })),
  );
</script>

<section aria-labelledby="difference" data-testid="difference">
  <h4 id="difference">
    <span class="mono">{difference.path}</span>
    {difference.kind === null ? 'is the same' : CHANGE_SHAPES[difference.kind].word}
  </h4>
  {#if diff.comparedBytes !== null}
    <p class="open" data-testid="compared-bytes">
      <span aria-hidden="true">✂</span> Only the first {sizeText(diff.comparedBytes)} on each side are
      compared. {remainderText}
    </p>
  {/if}
  {#if diff.lines.length === 0}
    <p class="muted">
      {diff.hiddenCount > 0
        ? `Its data are the same${diff.comparedBytes === null ? '' : ' as far as they are compared'}.`
        : 'It has no data on either side.'}
    </p>
  {:else}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex (what scrolls must be reachable by keyboard) -->
    <div
      class="lines mono"
      tabindex="0"
      role="region"
      aria-label="Data, line by line, as {diff.as}"
    >
      {#each diff.lines as line, index (index)}
        <div class={line.mark}>
          <span aria-hidden="true">{LINE_MARKS[line.mark].shape}</span>
          <span class="visually-hidden">{LINE_MARKS[line.mark].word}</span>
          <span>{line.text}</span>
        </div>
      {/each}
    </div>
    {#if diff.hiddenCount > 0}
      <p class="muted small">{diff.hiddenCount} lines that are the same are left out.</p>
    {/if}
  {/if}
  <div class="wide">
    <table>
      <thead>
        <tr>
          <td></td>
          {#each sides as { word } (word)}<th scope="col">{word}</th>{/each}
        </tr>
      </thead>
      <tbody>
        {#each rows as { name, texts } (name)}
          <tr class:differs={new Set(texts).size > 1}>
            <th scope="row">{name}</th>
            {#each texts as text, index (index)}<td class="mono">{text}</td>{/each}
          </tr>
        {/each}
      </tbody>
    </table>
  </div>
</section>

<style>
  section {
    display: grid;
    gap: var(--space-2);
    align-content: start;
    min-width: 0;
  }

  h4 {
    margin: 0;
    overflow-wrap: anywhere;
  }

  .lines {
    max-height: 18rem;
    padding: var(--space-2);
    border-radius: var(--radius);
    background: var(--bg);
    overflow: auto;
  }

  .lines div {
    display: grid;
    grid-template-columns: 1.25rem minmax(0, 1fr);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }

  .lines .added {
    background: var(--follower-soft);
    color: var(--follower);
  }

  .lines .removed {
    background: var(--danger-soft);
    color: var(--danger);
  }

  .open {
    color: var(--leader);
    font-weight: 650;
  }

  .small {
    font-size: var(--text-sm);
  }

  th,
  td {
    border-bottom: 1px solid var(--border);
    overflow-wrap: anywhere;
  }

  tbody th {
    color: var(--text-muted);
    font-weight: inherit;
    overflow-wrap: normal;
  }

  .differs td {
    font-weight: 700;
  }
</style>
