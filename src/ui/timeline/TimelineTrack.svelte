<!--
  The ribbon: elections are spans, writes are marks, and what the user did in the lab has a flag. The shown moment can
  be dragged. Busy moments get more space than quiet hours.
-->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { type ElectionSpan, findElectionSpans } from '../../events/elections.ts';
  import { findBurstBoundaries, TimelineScale } from '../../events/timelineScale.ts';
  import { isUserAction } from '../../events/rules.ts';
  import { pageSize } from '../util/pageSize.svelte.ts';
  import type { ClusterState } from '../state/clusterState.svelte.ts';

  interface Props {
    cluster: ClusterState;
    /** The moment at its right end. */
    endMs: number;
    /** Whether the scale stays the same when new events arrive. */
    stands: boolean;
    /** The texts at both ends. */
    ends: readonly [left: string, right: string];
    /** The shown moment, in words. */
    momentText: string;
    /** Called with the new moment; null means the right end. */
    onmove: (atMs: number | null) => void;
    onelection: (fromMs: number) => void;
    /** The times at which a client was harmed. */
    harms?: readonly number[];
    /** Content above the ribbon. `xOf` returns the horizontal position of a moment. */
    above?: Snippet<[xOf: (atMs: number) => number, width: number]> | undefined;
  }

  const {
    cluster,
    endMs,
    stands,
    ends,
    momentText,
    onmove,
    onelection,
    harms = [],
    above,
  }: Props = $props();

  const HEIGHT = 40;
  const MIDDLE = HEIGHT / 2;
  /** Smallest distance between the marks of two writes. */
  const MARK_PIXELS = 3;
  /** Smallest width of an election, so that a short one is visible. */
  const SPAN_PIXELS = 8;
  const LABEL_REM = 6;
  /** The widths of the texts at both ends. */
  const ENDS_REM = { left: 8, right: 2.5 };
  /** Update interval of the ribbon's content. */
  const RESCALE_MS = 500;

  const playhead = $derived(cluster.playhead);

  let width = $state(600);

  interface TimelineBar {
    readonly scale: TimelineScale;
    readonly elections: readonly ElectionSpan[];
    /** The times of the user's actions in the lab. */
    readonly deeds: readonly number[];
    readonly fromMs: number;
    readonly toMs: number;
  }

  let drawnMs = -Infinity;
  let last: TimelineBar | null = null;
  /** Counts how often something was left to be drawn later, and nothing came to bring that about. */
  let lateCount = $state(0);

  const ribbon = $derived.by((): TimelineBar | null => {
    const isOld = cluster.version + lateCount >= 0 && performance.now() - drawnMs > RESCALE_MS;
    if (last !== null && endMs >= last.toMs && (stands || !isOld)) return last;
    const { span, explained, commits } = cluster.timeline;
    if (span === null) return null;
    const shown = explained.filter(({ atMs }) => atMs <= endMs);
    const times = [
      span.fromMs,
      ...[...shown, ...findBurstBoundaries(commits)].map(({ atMs }) => atMs),
    ];
    const within = times.filter((atMs) => atMs <= endMs).sort((one, other) => one - other);
    drawnMs = performance.now();
    last = {
      scale: new TimelineScale([...within, endMs]),
      elections: findElectionSpans(shown),
      deeds: shown.filter(({ record }) => isUserAction(record.event)).map(({ atMs }) => atMs),
      fromMs: span.fromMs,
      toMs: endMs,
    };
    return last;
  });

  $effect(() => {
    if (stands || ribbon === null || ribbon.toMs === endMs) return;
    const timer = setTimeout(() => lateCount++, RESCALE_MS);
    return () => clearTimeout(timer);
  });

  const xOf = (atMs: number): number => (ribbon?.scale.placeOf(atMs) ?? 1) * width;
  const headX = $derived(playhead.momentMs === null ? width : xOf(playhead.momentMs));

  const writes = $derived.by(() => {
    if (ribbon === null) return '';
    let path = '';
    let lastX = -Infinity;
    for (const { atMs } of cluster.timeline.commits) {
      const x = xOf(atMs);
      if (atMs > ribbon.toMs || x - lastX < MARK_PIXELS) continue;
      lastX = x;
      path += `M${x.toFixed(1)} ${MIDDLE - 8}v16`;
    }
    return path;
  });

  /** The periods with missing events, as a single path. */
  const gaps = $derived.by(() => {
    if (ribbon === null) return '';
    const { thinnedUntilMs, gaps: untold } = cluster.timeline;
    const thinned =
      thinnedUntilMs > ribbon.fromMs ? [{ fromMs: ribbon.fromMs, atMs: thinnedUntilMs }] : [];
    let path = '';
    let lastX = -Infinity;
    for (const { fromMs, atMs } of [...thinned, ...untold]) {
      const [from, to] = [Math.max(lastX, xOf(fromMs)), xOf(atMs)];
      if (to - from < 1) continue;
      lastX = to;
      path += `M${from.toFixed(1)} ${MIDDLE}H${to.toFixed(1)}`;
    }
    return path;
  });

  const spans = $derived(
    (ribbon?.elections ?? []).map((election) => {
      const x = xOf(election.fromMs);
      const end = election.untilMs === null ? width : xOf(election.untilMs);
      return { ...election, x, width: Math.max(SPAN_PIXELS, end - x) };
    }),
  );
  const placeOf = (x: number): number =>
    Math.max(
      ENDS_REM.left * pageSize.rem,
      Math.min(x, width - (LABEL_REM + ENDS_REM.right) * pageSize.rem),
    );

  /** The labels of the elections. If they do not all fit, the newest ones come first. */
  const labels = $derived.by(() => {
    let leftX = Infinity;
    return spans
      .toReversed()
      .filter(({ x }) => {
        const place = placeOf(x);
        if (leftX - place < LABEL_REM * pageSize.rem) return false;
        leftX = place;
        return true;
      })
      .map((span) => ({ ...span, x: placeOf(span.x) }))
      .toReversed();
  });

  const flags = $derived(
    (ribbon?.deeds ?? [])
      .map((atMs) => `M${xOf(atMs).toFixed(1)} ${HEIGHT}V2h9l-3 4l3 4h-9`)
      .join(''),
  );

  const crosses = $derived(
    harms.map((atMs) => `M${(xOf(atMs) - 6).toFixed(1)} ${MIDDLE - 6}l12 12m0-12l-12 12`).join(''),
  );

  function move(place: number): void {
    if (ribbon !== null) onmove(place >= 1 ? null : ribbon.scale.timeAt(place));
  }
</script>

<div class="track" bind:clientWidth={width}>
  {#if above !== undefined}{@render above(xOf, width)}{/if}
  <svg {width} height={HEIGHT} aria-hidden="true">
    <path class="rail" d="M0 {MIDDLE}H{width}" />
    <path class="past" d="M0 {MIDDLE}H{headX}" />
    <path class="gap" d={gaps} />
    {#each spans as { fromMs, x, width: spanWidth } (fromMs)}
      <rect class="election" {x} y={MIDDLE - 12} width={spanWidth} height="24" rx="4" />
    {/each}
    <path class="write" d={writes} />
    <path class="deed" d={flags} />
    <path class="harm" d={crosses} />
    <circle cx={Math.min(width - 8, Math.max(8, headX))} cy={MIDDLE} r="8" />
  </svg>
  <input
    type="range"
    min="0"
    max="1"
    step="any"
    value={playhead.momentMs === null ? 1 : (ribbon?.scale.placeOf(playhead.momentMs) ?? 1)}
    oninput={(event) => move(event.currentTarget.valueAsNumber)}
    aria-label="The moment that is shown"
    aria-valuetext={momentText}
    data-testid="moment"
  />
  <div class="labels">
    <span class="muted">{ends[0]}</span>
    {#each labels as { fromMs, x, leader } (fromMs)}
      <button
        style:left="{x}px"
        title="Play this election slowly"
        onclick={() => onelection(fromMs)}
        data-testid="election"
      >
        {leader === null ? 'electing' : `election: ${leader}`}
      </button>
    {/each}
    <span class="muted">{ends[1]}</span>
  </div>
</div>

<style>
  .track {
    position: relative;
    min-width: 6rem;
  }

  svg {
    display: block;
  }

  path {
    fill: none;
    stroke-width: 6;
  }

  .rail {
    stroke: var(--border);
  }

  .past {
    stroke: var(--accent);
  }

  .gap {
    stroke: var(--surface);
    stroke-width: 3;
    stroke-dasharray: 3 3;
  }

  .write {
    stroke: var(--commit);
    stroke-width: 2;
  }

  .deed {
    fill: var(--text);
    stroke: var(--text);
    stroke-width: 1.5;
  }

  .harm {
    stroke: var(--danger);
    stroke-width: 4;
  }

  .election {
    fill: color-mix(in srgb, var(--looking) 30%, transparent);
    stroke: var(--looking);
  }

  circle {
    fill: var(--accent);
    stroke: var(--surface);
    stroke-width: 2;
  }

  /* The invisible slider lies over the picture, which shows its position. */
  input {
    position: absolute;
    right: 0;
    bottom: 1.05rem;
    left: 0;
    width: 100%;
    height: 40px;
    margin: 0;
    padding: 0;
    opacity: 0;
    cursor: pointer;
  }

  input:focus-visible + .labels {
    outline: 3px solid var(--accent);
  }

  .labels {
    position: relative;
    display: flex;
    justify-content: space-between;
    height: 1.4em;
    overflow: hidden;
    font-size: 0.75rem;
    white-space: nowrap;
  }

  .labels button {
    position: absolute;
    top: 0;
    padding: 0 0.3em;
    border: 0;
    border-radius: 0.3em;
    background: var(--surface);
    color: var(--looking);
    text-decoration: underline;
  }
</style>
