<!-- A read-only znode: its path, data, stat and ACL. -->
<script lang="ts">
  import { escapeControls } from '../../../core/base/userText.ts';
  import type { NodeReport } from '../../../inspect/data/nodeReport.ts';
  import FactList from '../../base/design/FactList.svelte';
  import { statFacts } from '../../base/util/statFacts.ts';
  import { hexOf, readableTextOf } from './contentViews.ts';
  import HexColumns from './HexColumns.svelte';
  import ZnodeHeading from './ZnodeHeading.svelte';

  interface Props {
    znode: NodeReport;
  }

  const { znode }: Props = $props();

  const MAX_HEX_BYTES = 4_096;
  /** Laying out more text would block the page for seconds. */
  const MAX_TEXT_LENGTH = 20_000;

  const data = $derived(znode.data ?? new Uint8Array());
  const decoded = $derived(readableTextOf(data));
  const text = $derived(decoded ?? hexOf(data.subarray(0, MAX_HEX_BYTES)));
  const hiddenCount = $derived(
    decoded === null ? data.length - MAX_HEX_BYTES : decoded.length - MAX_TEXT_LENGTH,
  );
  const facts = $derived([
    ['kind', znode.kind],
    ...statFacts(znode.stat),
    ['acl', escapeControls(znode.acl.join(' '))],
  ] as const);
</script>

<div class="stack" data-testid="node-at">
  <ZnodeHeading path={znode.path} stat={znode.stat} />
  {#if data.length === 0}
    <pre class="muted" data-testid="node-at-data">{znode.data === null ? 'null' : '(empty)'}</pre>
  {:else}
    <HexColumns hex={decoded === null ? text : null}>
      <!-- svelte-ignore a11y_no_noninteractive_tabindex (it scrolls, so the keyboard must reach it) -->
      <pre tabindex="0" translate="no" data-testid="node-at-data">{
        text.slice(0, MAX_TEXT_LENGTH)
      }</pre>
    </HexColumns>
  {/if}
  {#if hiddenCount > 0}
    <p class="muted small">
      … and {hiddenCount.toLocaleString('en')} more {decoded === null ? 'bytes' : 'characters'}
    </p>
  {/if}
  <FactList {facts} />
</div>

<style>
  .stack {
    --max-value-height: 24rem;

    gap: var(--space-2);
  }

  pre {
    max-height: var(--max-value-height);
    padding: var(--space-2) var(--space-3);
    overflow: auto;
    border-radius: var(--radius);
    background: var(--surface-muted);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
</style>
