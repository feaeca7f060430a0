<!-- A transaction's fields beside its bytes. Pointing at a field highlights its bytes, and vice versa. -->
<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import type { TxnDetail } from '../../inspect/data/inspection.ts';
  import IconButton from '../../ui/base/design/IconButton.svelte';

  interface Props {
    detail: TxnDetail;
    onclose: () => void;
  }

  const { detail, onclose }: Props = $props();

  const MAX_SHOWN_BYTES = 4_096;

  let hoveredField: number | null = $state(null);

  const { row, fields, payload } = $derived(detail);
  const bytes = $derived([...payload.subarray(0, MAX_SHOWN_BYTES)]);
  /** For each byte, the index of its field, or -1. */
  const fieldByOffset = $derived.by(() => {
    const indexes = new Int32Array(bytes.length).fill(-1);
    for (const [index, { start, end }] of fields.entries()) indexes.fill(index, start, end);
    return indexes;
  });

  const hover = (field: number) => ({
    onmouseenter: () => (hoveredField = field),
    onmouseleave: () => (hoveredField = null),
  });
</script>

<section data-testid="txn-detail">
  <div class="head">
    <h2 class="mono" translate="no">{row.zxid} {row.type}</h2>
    <span class="grow muted small">{row.sizeBytes} bytes at offset {row.offset} of {row.file}</span>
    <IconButton icon={X} class="ghost small" label="Hide the details" onclick={onclose} />
  </div>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex (it scrolls, so the keyboard must reach it) -->
  <div class="scroll small" tabindex="0" role="group" aria-label="Fields and bytes" translate="no">
    <dl>
      {#each fields as { name, text, depth }, index (index)}
        <div class={{ hovered: index === hoveredField }} {...hover(index)}>
          <dt class="muted" style:padding-inline-start="{depth * 0.75}rem">{name}</dt>
          <dd class="mono">{text}</dd>
        </div>
      {/each}
    </dl>
    <p class="bytes mono">
      {#each bytes as byte, offset (offset)}
        {const field = $derived(fieldByOffset[offset] ?? -1)}
        <span class={{ odd: field % 2 === 1, hovered: field === hoveredField }} {...hover(field)}>
          {byte.toString(16).padStart(2, '0')}
        </span>
      {/each}
      {#if payload.length > MAX_SHOWN_BYTES}… {payload.length - MAX_SHOWN_BYTES} more{/if}
    </p>
  </div>
</section>

<style>
  section {
    display: flex;
    flex: 0 0 45%;
    flex-direction: column;
    min-height: 0;
    border-top: 1px solid var(--border);
  }

  .head {
    display: flex;
    gap: var(--space-3);
    align-items: center;
    padding: var(--space-2) var(--space-2) var(--space-1) var(--space-4);
  }

  .scroll {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(16rem, 100%), 1fr));
    gap: var(--space-3);
    align-items: start;
    padding: 0 var(--space-3) var(--space-3);
    outline-offset: -2px;
  }

  dl > div {
    display: grid;
    grid-template-columns: 7.5rem minmax(0, 1fr);
    align-items: baseline;
    padding-inline: var(--space-1);
    overflow-wrap: anywhere;
  }

  .bytes {
    display: flex;
    flex-wrap: wrap;
  }

  .bytes span {
    padding: 0.1rem 0.2rem;
  }

  .odd {
    background: var(--surface-muted);
  }

  .hovered {
    background: var(--accent-soft);
    color: var(--accent);
  }
</style>
