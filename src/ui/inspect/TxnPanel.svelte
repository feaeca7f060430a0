<!-- A transaction's fields and bytes. Pointing at a field highlights its bytes, and the reverse. -->
<script lang="ts">
  import type { TxnDetail } from '../../inspect/data/inspection.ts';

  interface Props {
    detail: TxnDetail;
  }

  const { detail }: Props = $props();

  const MAX_SHOWN_BYTES = 4_096;

  /** The index of the highlighted field; -1 if there is none. */
  let pointedAt = $state(-1);

  /** The index of the field to which each byte belongs. */
  const fieldOf = $derived.by(() => {
    const owners = new Int32Array(detail.payload.length).fill(-1);
    for (const [index, { start, end }] of detail.fields.entries()) owners.fill(index, start, end);
    return owners;
  });
  const bytes = $derived([...detail.payload.subarray(0, MAX_SHOWN_BYTES)]);
  const hex = (byte: number): string => byte.toString(16).padStart(2, '0');
</script>

<section class="card" aria-labelledby="txn" data-testid="txn-detail">
  <h2 id="txn" class="mono">{detail.row.zxid} {detail.row.type}</h2>
  <p class="muted">
    {detail.row.file}, byte {detail.row.offset}, {detail.row.sizeBytes} bytes
  </p>
  <div class="sides">
    <dl>
      {#each detail.fields as field, index (index)}
        <!-- svelte-ignore a11y_no_static_element_interactions (pointing only marks what the text says anyway) -->
        <div
          class:pointed={index === pointedAt}
          style:padding-inline-start="{field.depth}rem"
          onmouseenter={() => (pointedAt = index)}
          onmouseleave={() => (pointedAt = -1)}
        >
          <dt>{field.name}</dt>
          <dd class="mono">{field.text}</dd>
        </div>
      {/each}
    </dl>
    <p class="mono bytes" aria-label="Bytes in hexadecimal">
      {#each bytes as byte, at (at)}
        <!-- svelte-ignore a11y_no_static_element_interactions (pointing only marks what the text says anyway) -->
        <span
          class:odd={(fieldOf[at] ?? 0) % 2 === 1}
          class:pointed={fieldOf[at] === pointedAt}
          onmouseenter={() => (pointedAt = fieldOf[at] ?? -1)}
          onmouseleave={() => (pointedAt = -1)}
        >
          {hex(byte)}
        </span>
      {/each}
      {#if detail.payload.length > MAX_SHOWN_BYTES}
        … {detail.payload.length - MAX_SHOWN_BYTES} more
      {/if}
    </p>
  </div>
</section>

<style>
  section {
    display: grid;
    gap: var(--space-2);
    font-size: var(--text-sm);
  }

  .sides {
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
    gap: var(--space-4);
  }

  dl {
    margin: 0;
  }

  dl > div {
    display: grid;
    grid-template-columns: 8rem minmax(0, 1fr);
    gap: var(--space-2);
    border-radius: var(--radius);
  }

  dt {
    color: var(--text-muted);
  }

  dd {
    margin: 0;
    overflow-wrap: anywhere;
  }

  .bytes {
    max-height: 20rem;
    overflow: auto;
    line-height: 1.7;
  }

  .bytes span {
    display: inline-block;
    padding-inline: 0.12rem;
  }

  .odd {
    background: var(--surface-muted);
  }

  .pointed {
    background: var(--accent);
    color: var(--on-accent);
  }

  .pointed dt {
    color: inherit;
  }

  @media (max-width: 40rem) {
    .sides {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
