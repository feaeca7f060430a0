<!--
  A write's moment of no return. One curve shows in how many futures the write survives a power cut at each instant, the other
  in how many its client has its answer. The few milliseconds are drawn enlarged above their place on the ribbon.
-->
<script lang="ts">
  import type { CurvePoint, DurabilityCurves } from '../../../lab/curves.ts';
  import { pageSize } from '../../util/pageSize.svelte.ts';
  import { returnText } from './futureText.ts';

  interface Props {
    curves: DurabilityCurves;
    /** The time at which the client sent the request. */
    askedMs: number;
    /** The shown moment. */
    momentMs: number;
    /** The horizontal position of a moment on the ribbon below. */
    xOf: (atMs: number) => number;
    width: number;
    onmove: (atMs: number) => void;
  }

  const { curves, askedMs, momentMs, xOf, width, onmove }: Props = $props();

  const WIDTH_REM = 44;
  const TOP_REM = 1.3;
  const PLOT_REM = 3.6;
  /** Distance between the curves and the ribbon. */
  const LENS_REM = 0.9;
  /** The width of the longest label. */
  const WORDS_REM = 10.5;
  /** Space for the labels before and after the curves, as parts of their length. */
  const MARGINS = { before: 0.35, after: 0.15 };

  const rem = $derived(pageSize.rem);
  const topY = $derived(TOP_REM * rem);
  const bottomY = $derived(topY + PLOT_REM * rem);
  const height = $derived(bottomY + LENS_REM * rem);

  const lengthMs = $derived(Math.max(curves.points.at(-1)?.afterMs ?? 0, 0.1));
  const from = $derived(-MARGINS.before * lengthMs);
  const to = $derived((1 + MARGINS.after) * lengthMs);

  /** The enlarged part of the ribbon, and the position of the enlarged picture. */
  const lens = $derived.by(() => {
    const small = [xOf(askedMs + from), xOf(askedMs + to)] as const;
    const wide = Math.min(width, Math.max(small[1] - small[0], WIDTH_REM * rem));
    const middle = (small[0] + small[1]) / 2;
    const left = Math.max(0, Math.min(width - wide, middle - wide / 2));
    return { small, left, wide };
  });

  const x = (afterMs: number): number => lens.left + ((afterMs - from) / (to - from)) * lens.wide;
  const y = (count: number): number =>
    bottomY - (count / Math.max(1, curves.futureCount)) * (bottomY - topY);

  type CountOf = (point: CurvePoint) => number;
  const safe: CountOf = ({ safeCount }) => safeCount;
  const answered: CountOf = ({ answeredCount }) => answeredCount;

  const pathOf = (countOf: CountOf): string =>
    `M${x(from)} ${bottomY}${curves.points
      .map((point) => `H${x(point.afterMs).toFixed(1)}V${y(countOf(point)).toFixed(1)}`)
      .join('')}H${x(to)}`;

  /** The horizontal position at which a curve reaches half its height. Its label is beside that. */
  const halfX = (countOf: CountOf): number =>
    x(curves.points.find((point) => countOf(point) * 2 >= curves.futureCount)?.afterMs ?? lengthMs);
  const safeX = $derived(Math.max(halfX(safe) - 8, lens.left + WORDS_REM * rem));
  const answeredX = $derived(
    Math.min(halfX(answered) + 8, lens.left + lens.wide - WORDS_REM * rem),
  );

  const shownMs = $derived(momentMs - askedMs);
  const isShown = $derived(shownMs >= from && shownMs <= to);
</script>

<figure data-testid="return-curves">
  <svg {width} {height} aria-hidden="true">
    <path
      class="lens"
      d="M{lens.left} {bottomY}H{lens.left + lens.wide}L{lens.small[1]} {height}H{lens.small[0]}Z"
    />
    <path class="rail" d="M{lens.left} {topY}h{lens.wide}M{lens.left} {bottomY}h{lens.wide}" />
    {#if curves.noReturnMs !== null}
      {@const lineX = x(curves.noReturnMs)}
      <path class="return" d="M{lineX} {topY - 0.9 * rem}V{bottomY}" />
      {@const fits = lineX + WORDS_REM * rem <= width}
      <text
        x={fits ? lineX + 5 : lineX - 5}
        y={topY - 0.35 * rem}
        text-anchor={fits ? 'start' : 'end'}
      >
        moment of no return
      </text>
    {/if}
    <path class="answered" d={pathOf(answered)} />
    <path class="safe" d={pathOf(safe)} />
    <text class="muted" x={lens.left} y={topY - 0.35 * rem}>{curves.futureCount} futures</text>
    <text class="safe" x={safeX} y={(topY + bottomY) / 2} text-anchor="end">
      safe if the power fails
    </text>
    <text class="answered" x={answeredX} y={(topY + bottomY) / 2 + 0.8 * rem}>
      the client has its answer
    </text>
    {#if isShown}<path class="moment" d="M{x(shownMs)} {topY}V{bottomY}" />{/if}
  </svg>
  <input
    type="range"
    style:left="{lens.left}px"
    style:width="{lens.wide}px"
    min={from}
    max={to}
    step={lengthMs / 200}
    value={shownMs}
    oninput={({ currentTarget }) => onmove(askedMs + currentTarget.valueAsNumber)}
    aria-label="The moment that is shown, close up"
    aria-valuetext="{shownMs.toFixed(2)} ms after the request"
  />
  <figcaption class="visually-hidden">{returnText(curves)}</figcaption>
</figure>

<style>
  figure {
    position: relative;
    margin: 0;
  }

  svg {
    display: block;
    overflow: visible;
  }

  path {
    fill: none;
    stroke-width: 2.5;
  }

  .lens {
    stroke: var(--border);
    stroke-width: 1;
    fill: color-mix(in srgb, var(--surface-muted) 70%, transparent);
  }

  .rail {
    stroke: var(--border);
    stroke-width: 1;
  }

  .return {
    stroke: var(--text);
    stroke-width: 1.5;
    stroke-dasharray: 2 3;
  }

  path.safe {
    stroke: var(--follower);
  }

  path.answered {
    stroke: var(--accent);
    stroke-dasharray: 6 4;
  }

  .moment {
    stroke: var(--accent);
    stroke-width: 2;
  }

  text {
    fill: var(--text);
    stroke: var(--bg);
    stroke-width: 4;
    font-size: 0.8rem;
    font-weight: 650;
    paint-order: stroke;
  }

  text.safe {
    fill: var(--follower);
  }

  text.answered {
    fill: var(--accent);
  }

  text.muted {
    fill: var(--text-muted);
    font-weight: 400;
  }

  /* The invisible slider lies over the picture, which shows its position. */
  input {
    position: absolute;
    top: 0;
    height: calc(100% - 1rem);
    margin: 0;
    padding: 0;
    opacity: 0;
    cursor: pointer;
  }

  figure:has(input:focus-visible) {
    outline: 3px solid var(--accent);
  }
</style>
