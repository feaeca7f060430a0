<!--
  The messages of a live cluster, slowed down so that they can be seen. The browser animates them
  without running the page's scripts. On a busy machine fewer messages are shown, and they move only
  when the page is redrawn anyway.
-->
<script lang="ts">
  import { onDestroy, untrack } from 'svelte';
  import type { Attachment } from 'svelte/attachments';
  import { prefersReducedMotion } from 'svelte/motion';
  import { type DirectionOf, explainMessage } from '../../../events/narration/index.ts';
  import type { MessageRow } from '../../../events/model/index.ts';
  import { pageSize } from '../../base/util/pageSize.svelte.ts';
  import { frameBudget } from '../../base/scheduling/frameBudget.ts';
  import type { ClusterState } from '../../state/clusterState.svelte.ts';
  import { OnScreen } from '../../base/util/onScreen.ts';
  import {
    type Flight,
    FLIGHT_MS,
    Flights,
    type MessageCounts,
    steppedFraction,
  } from './flights.ts';
  import { listWaypoints, pointAt } from './geometry.ts';
  import { type MovingPill, pillLabels, planFlight, type Space } from './labelLayout.ts';
  import { isBetween, type ServerBox } from './layout.ts';
  import MessagePill from './MessagePill.svelte';
  import { isOutdated } from './outdatedMessages.ts';
  import { isSlowKind } from './slowFlights.ts';
  import { findMessageCourse, type StrandedLink } from './strands.ts';

  interface Props {
    cluster: ClusterState;
    servers: readonly ServerBox[];
    links: readonly StrandedLink[];
    space: Space;
    directionOf: DirectionOf;
    onselect: (row: MessageRow) => void;
    /** Reports how many messages of the last second were drawn, or '' if nearly all were. */
    onnote: (text: string) => void;
  }

  const { cluster, servers, links, space, directionOf, onselect, onnote }: Props = $props();

  /** More labels than this cannot be read while they move. */
  const MAX_LABEL_COUNT = 12;
  const COUNT_INTERVAL_MS = 1_000;
  /** Fewer omitted messages a second than this are not worth a note. */
  const MIN_OMITTED_COUNT = 5;

  const flights = new Flights();
  const onScreen = new OnScreen(() => frameBudget.draw(draw));
  let pills: ReadonlyMap<Flight, MovingPill | null> = $state.raw(new Map());
  let nowMs = $state(0);
  /** The layout that `pills` were planned for. */
  let plannedFor: readonly ServerBox[] = [];
  let countedMs = -Infinity;
  let isDestroyed = false;
  let cleanUp: ReturnType<typeof setTimeout> | undefined;

  function draw(): void {
    if (isDestroyed) return;
    if (frameBudget.isHeld) return frameBudget.draw(draw);
    nowMs = performance.now();
    const { rows, unreportedCount } = cluster.takeFresh();
    // Off screen, messages are neither drawn nor counted as left out.
    const [fresh, missedCount] =
      onScreen.seen && !document.hidden ? [rows, unreportedCount] : [[], 0];
    // Leave out the messages that slow motion delays, because `SlowMessages` draws those.
    const isSlowed = cluster.snapshot.isSlowed;
    const current = fresh.filter(
      (row) =>
        isBetween(row, servers) &&
        !isOutdated(row, cluster.servers) &&
        !(isSlowed && isSlowKind(row)),
    );
    const active = flights.advance(current, missedCount, nowMs, frameBudget.allowance);
    if (active.length > 0 || pills.size > 0) pills = plan(active);
    const { counts } = flights;
    clearTimeout(cleanUp);
    if (active.some(({ stepMs }) => stepMs !== null || prefersReducedMotion.current))
      frameBudget.draw(draw);
    // Clean up later. An animated pill hides itself when it arrives, so removing it does not need
    // an extra frame.
    else if (active.length > 0 || counts.allCount > 0)
      cleanUp = setTimeout(draw, COUNT_INTERVAL_MS);
    if (counts.allCount > 0 && nowMs - countedMs < COUNT_INTERVAL_MS) return;
    countedMs = counts.allCount > 0 ? nowMs : -Infinity;
    onnote(noteOf(counts));
  }

  function noteOf({ shownCount, allCount }: MessageCounts): string {
    if (allCount - shownCount < MIN_OMITTED_COUNT) return '';
    return frameBudget.isShort && !pageSize.isNarrow
      ? `Showing ${shownCount} of ${allCount} messages a second (this machine is busy)`
      : `Showing ${shownCount} of ${allCount} messages a second`;
  }

  /** A flight keeps the pill that it started with, unless the servers have moved. */
  function plan(active: readonly Flight[]): ReadonlyMap<Flight, MovingPill | null> {
    const labelled: MovingPill[] = [];
    const hasMoved = plannedFor !== servers;
    plannedFor = servers;
    return new Map(
      active.map((flight) => {
        const known = hasMoved ? undefined : pills.get(flight);
        const pill = isOutdated(flight.row, cluster.servers)
          ? null
          : known === undefined
            ? planNew(flight, labelled)
            : known;
        if (pill !== null && pill.label !== null) labelled.push(pill);
        return [flight, pill];
      }),
    );
  }

  function planNew(flight: Flight, labelled: readonly MovingPill[]): MovingPill | null {
    const { row, startMs, stepMs } = flight;
    const from = servers.find(({ sid }) => sid === row.from);
    const to = servers.find(({ sid }) => sid === row.to);
    if (from === undefined || to === undefined) return null;
    const hasLabel = row.kind !== 'ping' && labelled.length < MAX_LABEL_COUNT;
    const isCut = row.receivedMs === null && directionOf(row.from, row.to) === 'held';
    const route = {
      from,
      to,
      isCut,
      ...findMessageCourse(row, links),
      labels: hasLabel ? pillLabels(row) : [],
    };
    // Without smooth animation, a pill is not at its planned position at each moment. So check it
    // against every label whose flight overlaps in time, as if they had started together.
    const isSmooth = stepMs === null && !prefersReducedMotion.current;
    const others = isSmooth
      ? labelled
      : labelled
          .filter((other) => Math.abs(other.startMs - startMs) < FLIGHT_MS)
          .map((other) => ({ ...other, startMs }));
    return planFlight(route, startMs, FLIGHT_MS, others, space);
  }

  /** The position of a pill that the browser does not animate. Null before its start, and for animated pills. */
  function fractionOf(flight: Flight): number | null {
    if (flight.stepMs === null && !prefersReducedMotion.current) return null;
    if (nowMs < flight.startMs) return null;
    return prefersReducedMotion.current ? 0.5 : steppedFraction(flight, nowMs);
  }

  const animate =
    (flight: Flight): Attachment<HTMLElement> =>
    (element) =>
      untrack(() => {
        const path = pills.get(flight)?.path;
        if (path === undefined || flight.stepMs !== null || prefersReducedMotion.current) return;
        // All pills step together, so that nothing is painted in between.
        const { flightStepMs: stepMs } = frameBudget.allowance;
        const easing = `steps(${Math.max(2, Math.round(FLIGHT_MS / stepMs))}, jump-none)`;
        const keyframes = listWaypoints(path).map(({ x, y, fraction }) => ({
          translate: `${x}rem ${y}rem`,
          offset: fraction,
        }));
        const animation = element.animate(keyframes, { duration: FLIGHT_MS, easing });
        const delayMs = flight.startMs - performance.now();
        const startMs = Number(document.timeline.currentTime) + delayMs;
        animation.startTime = Math.ceil(startMs / stepMs) * stepMs;
      });

  $effect(() => {
    // Also redraw when the servers change. A status report can change a card without any event,
    // which can make a message outdated.
    void cluster.servers;
    if (cluster.version >= 0 && servers.length > 0) untrack(draw);
  });

  onDestroy(() => (isDestroyed = true));
</script>

<div aria-hidden="true" {@attach onScreen.attach}>
  {#each pills.keys() as flight (pills.get(flight) ?? flight)}
    {const pill = $derived(pills.get(flight) ?? null)}
    {const fraction = $derived(fractionOf(flight))}
    {#if pill !== null}
      <MessagePill
        pill={fraction === null ? pill : { ...pill, ...pointAt(pill.path, fraction) }}
        kind={flight.row.kind}
        isAnimated={fraction === null}
        title={explainMessage(flight.row)}
        data-testid="message"
        onclick={() => onselect(flight.row)}
        {@attach animate(flight)}
      />
    {/if}
  {/each}
</div>

<style>
  div {
    position: absolute;
    inset: 0;
    /* Movement in here causes no layout or painting elsewhere. */
    contain: strict;
    pointer-events: none;
  }
</style>
