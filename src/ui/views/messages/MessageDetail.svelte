<!-- The selected row of the message sequence: what it means, then its real name, then its fields and bytes. -->
<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import { spacedHex } from '../znodes/contentViews.ts';
  import {
    describeMarkRow,
    explainMessage,
    findMessageEvent,
    formatMessageLabel,
  } from '../../../events/narration/index.ts';
  import type { MessageRow, Timeline, TimelineRow, Writes } from '../../../events/model/index.ts';
  import IconButton from '../../base/design/IconButton.svelte';
  import { preciseTimeOfDay } from '../../base/util/timeText.ts';
  import { parseMessage } from './messageFields.ts';

  interface Props {
    row: TimelineRow;
    timeline: Pick<Timeline, 'wallTimeOf'>;
    writes?: Writes | undefined;
    timeText?: ((atMs: number) => string) | undefined;
    onclose: () => void;
  }

  const { row, timeline, writes, timeText, onclose }: Props = $props();

  const MAX_SHOWN_BYTES = 64;

  const event = $derived(row.type === 'message' ? findMessageEvent(row) : null);
  const content = $derived(event === null ? null : parseMessage(event));
  const record = $derived(row.type === 'mark' ? row.record : (row.sent ?? row.received));

  function formatHex(bytes: Uint8Array, start: number, end: number): string {
    const shown = spacedHex(bytes.subarray(start, Math.min(end, start + MAX_SHOWN_BYTES)));
    return end - start > MAX_SHOWN_BYTES ? `${shown} …` : shown;
  }

  function describeLatency({ sentMs, receivedMs }: MessageRow): string {
    if (sentMs === null) return 'sending not reported';
    if (receivedMs === null) return 'arrival not reported';
    return `took ${(receivedMs - sentMs).toFixed(2)} ms`;
  }
</script>

<!-- The section scrolls, so the keyboard must be able to reach it. -->
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<section aria-label="Selected message" tabindex="0" data-testid="message-detail">
  <header>
    <strong class="grow">
      {row.type === 'mark'
        ? describeMarkRow(row.record, writes)?.text
        : explainMessage(row, writes)}
    </strong>
    <IconButton icon={X} label="Close" class="ghost small" onclick={onclose} />
  </header>
  <p class="row small muted">
    {#if row.type === 'message'}
      <b style:color="var(--{row.kind})" translate="no">
        {formatMessageLabel(row, writes)}
      </b>
    {/if}
    {#if record !== null}
      <span>{timeText?.(row.atMs) ?? preciseTimeOfDay(timeline.wallTimeOf(record))}</span>
    {/if}
    {#if row.type === 'message'}<span>{describeLatency(row)}</span>{/if}
  </p>
  {#if content !== null}
    <table>
      <thead>
        <tr>
          <th scope="col">Field</th>
          <th scope="col">Value</th>
          <th scope="col">Bytes</th>
        </tr>
      </thead>
      <tbody translate="no">
        {#each content.fields as { name, text, start, end, depth }, index (index)}
          <tr>
            <th scope="row" style:padding-inline-start="{depth * 0.5}rem">{name}</th>
            <td class="mono">{text}</td>
            <td class="mono muted" title="Offset {start}">
              {formatHex(content.bytes, start, end)}
            </td>
          </tr>
        {/each}
      </tbody>
    </table>
    {#if content.missingText !== null}<p class="small muted">{content.missingText}</p>{/if}
  {/if}
</section>

<style>
  section {
    display: grid;
    align-content: start;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-1);
    padding: 0.625rem var(--space-3);
    overflow-y: auto;
    outline-offset: -2px;
    overflow-wrap: anywhere;
  }

  header {
    display: flex;
    gap: var(--space-2);
    align-items: start;
  }

  strong {
    font-weight: 550;
  }

  .row {
    row-gap: 0;
  }

  table {
    table-layout: fixed;
  }

  th,
  td {
    padding: 0.1875rem var(--space-2) 0.1875rem 0;
    vertical-align: baseline;
  }

  thead th:last-child {
    width: 40%;
  }

  tbody th {
    font-weight: 400;
  }
</style>
