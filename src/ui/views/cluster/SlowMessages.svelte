<!-- In slow motion: the messages of an election or a synchronization. Each travels for as long as it is really delayed. -->
<script lang="ts">
  import type { Attachment } from 'svelte/attachments';
  import { prefersReducedMotion } from 'svelte/motion';
  import { type DirectionOf, explainMessage } from '../../../events/narration/index.ts';
  import { findSlowMotionStep, isUp, type MessageRow } from '../../../events/model/index.ts';
  import type { ClusterState } from '../../state/clusterState.svelte.ts';
  import { listWaypoints, type Path, pointAt } from './geometry.ts';
  import type { MovingPill, Space } from './labelLayout.ts';
  import type { ServerBox } from './layout.ts';
  import MessagePill from './MessagePill.svelte';
  import {
    findSlowFlights,
    getDelayMs,
    LINGER_MS,
    planSlowFlight,
    planSlowFlightBeside,
  } from './slowFlights.ts';
  import { findMessageCourse, type StrandedLink } from './strands.ts';

  interface Props {
    cluster: ClusterState;
    servers: readonly ServerBox[];
    links: readonly StrandedLink[];
    space: Space;
    directionOf: DirectionOf;
    onselect: (row: MessageRow) => void;
  }

  const { cluster, servers, links, space, directionOf, onselect }: Props = $props();

  /** From this many servers on, only the messages that the headline talks about have labels. */
  const CROWDED_COUNT = 5;

  /**
   * Read the timeline only when the cards change. The timeline gets events before the cards show
   * them, so the messages would otherwise run ahead.
   */
  const moment = $derived({
    snapshot: cluster.snapshot,
    found: findSlowFlights(cluster.timeline.rows, cluster.nowMs, cluster.playhead.atMs),
  });

  const flights = $derived.by(() => {
    const { snapshot, found } = moment;
    const focus = findSlowMotionStep(snapshot)?.focus;
    const findBox = (sid: number): ServerBox | undefined =>
      snapshot.servers.some((one) => one.sid === sid && (isUp(one) || one.condition === 'frozen'))
        ? servers.find((box) => box.sid === sid)
        : undefined;
    return found.flatMap((flight) => {
      const { row } = flight;
      const [from, to] = [findBox(row.from), findBox(row.to)];
      if (from === undefined || to === undefined) return [];
      const voters = snapshot.membership.allVoters;
      const among = voters.includes(row.from) && voters.includes(row.to) ? voters : servers;
      const isLabelled = among.length < CROWDED_COUNT || row.from === focus || row.to === focus;
      const isCut = directionOf(row.from, row.to) === 'held';
      const route = { from, to, isCut, ...findMessageCourse(row, links) };
      const onLink = planSlowFlight(flight, route, isLabelled, space);
      const pill =
        isLabelled && !onLink?.label
          ? (planSlowFlightBeside(
              { ...route, labels: flight.labels },
              flight.sentMs,
              servers,
              space,
            ) ?? onLink)
          : onLink;
      return pill === null ? [] : { row, pill };
    });
  });

  /**
   * The animation is timed from when the message was sent, so it can be attached again at any time.
   */
  const animate =
    ({ path, startMs }: MovingPill, delayMs: number): Attachment<HTMLElement> =>
    (element) => {
      const middle = pointAt(path, 0.5);
      const course: Path = prefersReducedMotion.current ? [middle, middle] : path;
      const duration = delayMs + LINGER_MS;
      const keyframes = listWaypoints(course).map(({ x, y, fraction }) => ({
        translate: `${x}rem ${y}rem`,
        opacity: 1,
        offset: (fraction * delayMs) / duration,
      }));
      const animation = element.animate(
        [...keyframes, { ...keyframes.at(-1), opacity: 0, offset: 1 }],
        { duration },
      );
      animation.currentTime = Math.max(0, cluster.nowMs - startMs);
      // At a past moment, the playhead moves the pill instead of the animation.
      if (!cluster.playhead.isLive) animation.pause();
      return () => animation.cancel();
    };
</script>

<div aria-hidden="true">
  {#each flights as { row, pill } (row.id)}
    <MessagePill
      {pill}
      kind={row.kind}
      isAnimated
      isSelected={!cluster.playhead.isLive && row.id === cluster.selectedRow?.id}
      title={explainMessage(row)}
      data-testid="message"
      onclick={() => onselect(row)}
      {@attach animate(pill, getDelayMs(row))}
    />
  {/each}
</div>

<style>
  div {
    position: absolute;
    inset: 0;
    contain: strict;
    pointer-events: none;
  }
</style>
