<!-- A znode at two zxids: a line diff of its data, and its versions and ACL side by side. -->
<script lang="ts">
  import { escapeControls } from '../../../core/base/userText.ts';
  import { pathText } from '../../../events/narration/index.ts';
  import { formatCount } from '../../../core/base/formatCount.ts';
  import type { NodeReport } from '../../../inspect/data/nodeReport.ts';
  import type { ZnodeDiff } from '../../../inspect/data/treeHistory.ts';
  import { sizeText } from '../../base/util/sizeText.ts';
  import ChangeMark from './ChangeMark.svelte';
  import { dataDiff, isSameAfter } from './dataDiff.ts';

  interface Props {
    diff: ZnodeDiff;
  }

  const { diff }: Props = $props();

  const SIGNS = { same: ' ', added: '+', removed: '−' } as const;
  const FIELDS: readonly (readonly [string, (znode: NodeReport) => string | number])[] = [
    ['version', ({ stat }) => stat.version],
    ['aversion', ({ stat }) => stat.aversion],
    ['acl', ({ acl }) => escapeControls(acl.join(', '))],
    ['children', ({ stat }) => stat.numChildren],
    ['kind', ({ kind }) => kind],
    ['bytes', ({ stat }) => stat.dataLength],
  ];

  const data = $derived(dataDiff(diff.before?.data ?? null, diff.after?.data ?? null));
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex (it scrolls, so the keyboard must reach it) -->
<div
  class="scroll stack padded"
  tabindex="0"
  role="group"
  aria-label="Difference"
  data-testid="difference"
>
  <h3>
    <span class="mono" translate="no">{pathText(diff.path)}</span>
    {#if diff.kind !== null}<ChangeMark kind={diff.kind} />{/if}
  </h3>
  {#if data.comparedBytes !== null}
    <p class="muted small" data-testid="compared-bytes">
      Only the first {sizeText(data.comparedBytes)} are compared line by line.
      {isSameAfter(diff, data.comparedBytes) ? 'The rest is identical.' : 'The rest differs.'}
    </p>
  {/if}
  {#if data.lines.length > 0}
    <div class="lines mono" translate="no">
      {#each data.lines as { mark, text }, index (index)}
        <div class={mark}>
          <span aria-hidden="true">{SIGNS[mark]}</span>
          {#if mark !== 'same'}<span class="visually-hidden">{mark}:</span>{/if}
          <span>{text}</span>
        </div>
      {/each}
    </div>
  {/if}
  {#if data.hiddenCount > 0}
    <p class="muted small">{formatCount(data.hiddenCount, 'unchanged line')} not shown.</p>
  {:else if data.lines.length === 0}
    <p class="muted small">It has no data.</p>
  {/if}
  <table>
    <thead>
      <tr>
        <td></td>
        <th scope="col">Before</th>
        <th scope="col">After</th>
      </tr>
    </thead>
    <tbody>
      {#each FIELDS as [name, read] (name)}
        {const [before, after] = $derived(
          [diff.before, diff.after].map((znode) => (znode === null ? '–' : read(znode))),
        )}
        <tr>
          <th scope="row" class="muted">{name}</th>
          <td class="mono" translate="no">{before}</td>
          <td class={['mono', { differs: before !== after }]} translate="no">{after}</td>
        </tr>
      {/each}
    </tbody>
  </table>
</div>

<style>
  .scroll {
    gap: var(--space-2);
    outline-offset: -2px;
  }

  h3,
  td,
  .lines {
    overflow-wrap: anywhere;
  }

  .lines {
    padding-block: var(--space-1);
    border: 1px solid var(--border);
    border-radius: var(--radius);
  }

  .lines > div {
    display: grid;
    grid-template-columns: 2ch minmax(0, 1fr);
    padding-inline: var(--space-2);
  }

  .lines span {
    white-space: pre-wrap;
  }

  .added {
    background: var(--accent-soft);
  }

  .removed {
    background: var(--danger-soft);
  }

  tbody th {
    font-weight: inherit;
  }

  .differs {
    font-weight: 700;
  }
</style>
