<!--
  The messages on their way, above the links and below the servers' text. Normally the browser animates each one without
  the page's help. On a busy machine they only move with each drawing. `Flights` chooses which are shown.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { Attachment } from 'svelte/attachments';
  import { prefersReducedMotion } from 'svelte/motion';
  import { formatMessageLabel } from '../../events/messageLabels.ts';
  import type { MessageRow, TimelineRow } from '../../events/rows.ts';
  import { frameBudget } from '../scheduling/frameBudget.ts';
  import { type Flight, FLIGHT_MS, standsAt } from './flights.ts';
  import { MARKS } from '../state/marks.ts';
  import { textWidth } from '../messages/textWidth.ts';
  import { along, type Point } from './ringLayout.ts';

  interface Props {
    inAir: readonly Flight[];
    /** The time to which `inAir` belongs. */
    nowMs: number;
    /** The positions of the servers. */
    places: readonly (Point & { readonly sid: number })[];
    /** The distance from a server's middle at which messages start and end. */
    radius: number;
    /** Of the picture. */
    width: number;
    rem: number;
    /** The row to highlight. */
    chosen?: TimelineRow | null;
    onchoose?: (row: MessageRow) => void;
  }

  const {
    inAir,
    nowMs,
    places,
    radius,
    width,
    rem,
    chosen = null,
    onchoose = () => undefined,
  }: Props = $props();

  /** Maximum number of messages with a label. More labels would overlap. */
  const MAX_LABEL_COUNT = 4;

  /** The position of messages on their way with reduced motion. */
  const STATIC_FRACTION = 0.5;

  const size = $derived(1.25 * rem);

  const SMALL_REM = 0.875;
  const LABEL_REM = 1.3;

  const moveTo = ({ x, y }: Point): string => `translate(${x.toFixed(1)}px, ${y.toFixed(1)}px)`;

  function placeOf(flight: Flight, fraction: number): string | null {
    const corner = cornerOf(flight, fraction);
    return corner === null ? null : moveTo(corner);
  }

  /** The words of a message that stands still, and their place beside its mark; null if there is no room. */
  function labelOf({ row, fraction = 0 }: Flight): { text: string; place: string } | null {
    const mark = cornerOf({ row }, fraction);
    if (mark === null) return null;
    const text = formatMessageLabel(row);
    const textPixels = textWidth(text, SMALL_REM * rem, true) + 0.4 * rem;
    const corners = [mark.x + size, mark.x - textPixels].map((x) => ({ x, y: mark.y }));
    const free = corners.find((corner) => isFree(corner, textPixels));
    // Somebody wants to read the chosen one, whatever lies below it.
    const corner = free ?? (row.id === chosen?.id ? corners[0] : undefined);
    return corner === undefined ? null : { text, place: moveTo(corner) };
  }

  /** No server stands there, and the picture has not ended. */
  function isFree({ x, y }: Point, textPixels: number): boolean {
    if (x < 0 || x + textPixels > width) return false;
    return places.every((server) => {
      const nearX = Math.max(x, Math.min(server.x, x + textPixels));
      const nearY = Math.max(y, Math.min(server.y, y + LABEL_REM * rem));
      return Math.hypot(server.x - nearX, server.y - nearY) >= radius;
    });
  }

  function cornerOf({ row }: Pick<Flight, 'row'>, fraction: number): Point | null {
    const from = places.find(({ sid }) => sid === row.from);
    const to = places.find(({ sid }) => sid === row.to);
    if (from === undefined || to === undefined) return null;
    const { x, y } = along(from, to, fraction, radius);
    // The two directions use different sides of the link.
    const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
    const aside = 0.55 * rem;
    return {
      x: x - ((to.y - from.y) / length) * aside - size / 2,
      y: y + ((to.x - from.x) / length) * aside - size / 2,
    };
  }

  const fly =
    (flight: Flight): Attachment<SVGSVGElement> =>
    (mark) =>
      untrack(() => {
        const from = placeOf(flight, 0);
        const to = placeOf(flight, 1);
        if (from === null || to === null) return;
        if (flight.standsMs !== null || flight.fraction !== undefined) return;
        if (prefersReducedMotion.current)
          mark.style.transform = placeOf(flight, STATIC_FRACTION) ?? from;
        else move(mark, [from, to], flight.startMs - performance.now());
      });

  function standing(flight: Flight): string | null {
    if (flight.fraction !== undefined) return placeOf(flight, flight.fraction);
    const fraction = prefersReducedMotion.current ? STATIC_FRACTION : standsAt(flight, nowMs);
    return flight.standsMs === null || fraction === null ? null : placeOf(flight, fraction);
  }

  /**
   * Starts the animation. If messages move in steps, all of them step together, so that nothing is drawn in between.
   */
  function move(mark: SVGSVGElement, ends: string[], waitMs: number): void {
    const { flightStepMs: stepMs } = frameBudget.allowance;
    const timing =
      stepMs > 0 ? { easing: `steps(${Math.round(FLIGHT_MS / stepMs)}, jump-none)` } : {};
    const flight = mark.animate({ transform: ends }, { duration: FLIGHT_MS, ...timing });
    const startMs = Number(document.timeline.currentTime) + Math.max(0, waitMs);
    flight.startTime = stepMs > 0 ? Math.ceil(startMs / stepMs) * stepMs : startMs;
  }
</script>

<div>
  {#each inAir as flight (`${flight.row.id} ${flight.fraction === undefined}`)}
    {@const { path, hollow } = MARKS[flight.row.kind]}
    <svg
      width={size}
      height={size}
      viewBox="{-size / 2} {-size / 2} {size} {size}"
      data-testid="message"
      data-kind={flight.row.kind}
      class:chosen={flight.row.id === chosen?.id}
      role="presentation"
      onclick={() => onchoose(flight.row)}
      style:color="var(--{flight.row.kind})"
      style:transform={standing(flight)}
      {@attach fly(flight)}
    >
      <path d={path(0.42 * rem)} fill={hollow ? 'var(--surface)' : 'currentColor'} />
    </svg>
    {#if flight.fraction !== undefined && (inAir.length <= MAX_LABEL_COUNT || flight.row.id === chosen?.id)}
      {@const label = labelOf(flight)}
      {#if label !== null}
        <span style:color="var(--{flight.row.kind})" style:transform={label.place}>
          {label.text}
        </span>
      {/if}
    {/if}
  {/each}
</div>

<style>
  div {
    position: absolute;
    inset: 0;
    contain: strict;
    pointer-events: none;
  }

  span {
    position: absolute;
    top: -0.1em;
    left: 0;
    padding-inline: 0.2em;
    border-radius: 0.2em;
    background: var(--surface);
    font-size: var(--text-sm);
    font-weight: 600;
    white-space: nowrap;
  }

  .chosen {
    border-radius: 50%;
    outline: 3px solid var(--accent);
    outline-offset: 2px;
  }

  svg {
    position: absolute;
    top: 0;
    left: 0;
    /* Invisible before the start and after the end of its animation. */
    transform: translate(-100rem);
    cursor: pointer;
    pointer-events: auto;
  }

  path {
    stroke: currentColor;
    stroke-width: 1.5;
  }
</style>
