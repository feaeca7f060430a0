<!-- The chosen row of the sequence: a message's fields with their bytes, or a sentence about an event. -->
<script lang="ts">
  import { getFlightTimes, type TimelineRow } from '../../events/rows.ts';
  import { isMessage } from '../../events/messages.ts';
  import { describeMarkRow, formatMessageLabel } from '../../events/messageLabels.ts';
  import { preciseTimeOfDay } from '../util/timeText.ts';
  import { labelOf } from './drawSequence.ts';
  import { parseMessage } from './messageFields.ts';

  interface Props {
    row: TimelineRow;
  }

  const { row }: Props = $props();

  const MAX_SHOWN_BYTES = 64;

  const event = $derived(row.type === 'message' ? (row.sent ?? row.received)?.event : undefined);
  const content = $derived(event !== undefined && isMessage(event) ? parseMessage(event) : null);

  function hexOf(bytes: Uint8Array, start: number, end: number): string {
    const shown = Array.from(
      bytes.subarray(start, Math.min(end, start + MAX_SHOWN_BYTES)),
      (byte) => byte.toString(16).padStart(2, '0'),
    ).join(' ');
    return end - start > MAX_SHOWN_BYTES ? `${shown} …` : shown;
  }

  function timing(message: Extract<TimelineRow, { type: 'message' }>): string {
    const { sentMs, receivedMs } = getFlightTimes(message);
    if (message.sent === null) return 'its sending was not told';
    if (receivedMs === null) return 'its receipt was not told';
    return `${(receivedMs - sentMs).toFixed(2)} ms on its way`;
  }
</script>

<section aria-labelledby="chosen" data-testid="message-detail">
  {#if row.type === 'mark'}
    <h3 id="chosen">Server {row.sid}</h3>
    <p>{describeMarkRow(row.record)?.text ?? ''}</p>
    <p class="muted mono">{preciseTimeOfDay(row.record.wallTimeMs)}</p>
  {:else}
    <h3 id="chosen">{labelOf(row)}, server {row.from} to server {row.to}</h3>
    <p>“{formatMessageLabel(row)}”</p>
    <p class="muted">
      {preciseTimeOfDay((row.sent ?? row.received)?.wallTimeMs ?? 0)}, {timing(row)}
    </p>
    {#if content !== null}
      <div class="wide">
        <table>
          <thead>
            <tr>
              <th scope="col">byte</th><th scope="col">hex</th><th scope="col">field</th><th
                scope="col"
              >
                says
              </th>
            </tr>
          </thead>
          <tbody>
            {#each content.fields as field, index (index)}
              <tr>
                <td class="mono muted">{field.start}</td>
                <td class="mono hex">{hexOf(content.bytes, field.start, field.end)}</td>
                <th scope="row" style:padding-inline-start="{field.depth}rem">{field.name}</th>
                <td class="mono says">{field.text}</td>
              </tr>
            {/each}
          </tbody>
        </table>
      </div>
      {#if content.missingText !== null}<p class="muted">{content.missingText}</p>{/if}
    {/if}
  {/if}
</section>

<style>
  section {
    display: grid;
    gap: var(--space-2);
    align-content: start;
    min-width: 0;
    font-size: var(--text-sm);
  }

  h3 {
    font-size: var(--text-md);
  }

  th,
  td {
    padding-inline-end: var(--space-2);
    border-bottom: 1px solid var(--border);
    vertical-align: top;
  }

  th {
    font-weight: 600;
  }

  /* At least four bytes on each line. */
  .hex {
    min-width: 6.2rem;
    max-width: 15rem;
  }

  td {
    overflow-wrap: anywhere;
  }

  /* Wide enough for a zxid. */
  .says {
    min-width: 7rem;
  }

  @media (max-width: 40rem) {
    th:first-child:not([scope='row']),
    td:first-child {
      display: none;
    }

    th,
    td {
      padding-inline-end: var(--space-1);
    }

    .says {
      min-width: 5.9rem;
      padding-inline: 0;
    }
  }
</style>
