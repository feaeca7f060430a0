<!-- A node of the past, read-only: its data, its stat and its access list. -->
<script lang="ts">
  import type { NodeReport } from '../../inspect/data/nodeReport.ts';
  import FactList from '../design/FactList.svelte';
  import { statFacts } from '../util/statFacts.ts';
  import { hexOf, textOf } from './contentViews.ts';

  interface Props {
    node: NodeReport;
  }

  const { node }: Props = $props();

  const MAX_HEX_BYTES = 1_024;
  /** Longer text is cut, since it would block the page for seconds. */
  const MAX_TEXT_LENGTH = 20_000;
  const text = $derived.by(() => {
    if (node.data === null) return 'null';
    if (node.data.length === 0) return '(empty)';
    return textOf(node.data) ?? hexOf(node.data.subarray(0, MAX_HEX_BYTES));
  });
  const cutCount = $derived(Math.max(0, text.length - MAX_TEXT_LENGTH));

  const facts = $derived([
    ['kind', node.kind],
    ...statFacts(node.stat),
    ['acl', node.acl.join(' ')],
  ] as const);
</script>

<div data-testid="node-at">
  <h3 class="mono">{node.path}</h3>
  <pre class="mono" data-testid="node-at-data">{text.slice(0, MAX_TEXT_LENGTH)}</pre>
  {#if cutCount > 0}<p class="muted">… and {cutCount.toLocaleString('en')} more characters</p>{/if}
  <FactList {facts} />
</div>

<style>
  h3 {
    font-size: var(--text-md);
    overflow-wrap: anywhere;
  }

  pre {
    max-height: 12rem;
    margin: var(--space-2) 0;
    padding: var(--space-2);
    border-radius: var(--radius);
    background: var(--bg);
    overflow: auto;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
</style>
