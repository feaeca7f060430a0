<!--
  The servers on a ring with their states and votes, their links, and the messages on their way. The markup is a list,
  so that screen readers get the same content.
-->
<script lang="ts">
  import { onDestroy, type Snippet, untrack } from 'svelte';
  import { prefersReducedMotion } from 'svelte/motion';
  import type { ServerPicture } from '../../events/ensemblePicture.ts';
  import { frameBudget } from '../scheduling/frameBudget.ts';
  import type { Absence, LAB_ABSENCE } from '../util/memberText.ts';
  import type { PeerLink } from './types.ts';
  import { OnScreen } from '../util/onScreen.ts';
  import { pageSize } from '../util/pageSize.svelte.ts';
  import { type Drawn, type Flight, Flights } from './flights.ts';
  import MessagesInAir from './MessagesInAir.svelte';
  import { pausedFlights } from './pausedFlights.ts';
  import RingLinks from './RingLinks.svelte';
  import { ringLayout, type Size, type Spot } from './ringLayout.ts';
  import RingServer from './RingServer.svelte';
  import { millisecondsText } from '../util/timeText.ts';
  import {
    linkToSelf,
    type RingLink,
    ringLinks,
    ringServer,
    type RingServer as RingServerData,
  } from './ringServers.ts';
  import type { ClusterState } from '../state/clusterState.svelte.ts';

  interface Props {
    cluster: ClusterState;
    links?: readonly PeerLink[] | undefined;
    absenceLabels?: Partial<Record<Absence, string>> | undefined;
    /** The link that opens a tab for a free seat; null if seats cannot be taken. */
    seatUrl?: ((sid: number) => string) | null;
    /** Called when the user asks why a server is in its state. */
    onwhy?: ((sid: number) => void) | null;
    /** The lines between the servers (default: the links of the room or the lab). */
    linksOf?: ((servers: readonly RingServerData[]) => readonly RingLink[]) | undefined;
    /** The tooltip of a server's disc. */
    askText?: string;
    /** What to say of a server instead of its epoch and its newest change. */
    notesOf?: ((sid: number) => readonly string[]) | null;
    /** What to say of servers that are not there (default: as in a room or the lab). */
    absences?: typeof LAB_ABSENCE | undefined;
    /** Content on the ring above the links. `words`: the size of a server's text, in rem. */
    more?: Snippet<
      [places: readonly (Spot & { readonly sid: number })[], radius: number, words: Size]
    >;
  }

  const {
    cluster,
    seatUrl = null,
    onwhy = null,
    linksOf,
    askText = 'Why?',
    notesOf = null,
    absences,
    more,
  }: Props = $props();

  /** The part of a wait drawn with reduced motion, for as long as it lasts. */
  const STATIC_WAIT = 0.5;
  /** Update interval of the note below the ring, which counts the messages of the last second. */
  const NOTE_MS = 1_000;

  /** Smallest disc with space for a readable number and the mark beside it. */
  const MIN_RADIUS_REM = 1.1;

  let flights = new Flights();
  const onScreen = new OnScreen(() => frameBudget.draw(draw));

  let width = $state(600);
  let height = $state(400);
  /** The moment at which the waits are drawn. */
  let nowMs = $state(0);
  let inAir: readonly Flight[] = $state.raw([]);
  let inAirMs = $state(0);
  let drawn = $state.raw(flights.drawn);
  let notedMs = -Infinity;
  let short = $state(false);

  const rem = $derived(pageSize.rem);
  const narrow = $derived(width < 36 * rem);
  const largestRadius = $derived((narrow ? 2 : 4) * rem);
  /**
   * The space for one server's text in rem, from the largest to the smallest. With many servers only the discs fit.
   * Their text is then available to screen readers, and by pointing at a disc.
   */
  const wordSizes = $derived(
    narrow
      ? [
          { lineCount: 3, width: 5.75, height: 3.4 },
          { lineCount: 1, width: 4.75, height: 1.2 },
        ]
      : [
          { lineCount: 3, width: 13, height: 4.2 },
          { lineCount: 3, width: 10, height: 5.4 },
          { lineCount: 1, width: 7, height: 1.5 },
        ],
  );
  /**
   * The layout depends only on this, not on the servers themselves, since it is slow and they change with every write.
   */
  const count = $derived(cluster.servers.length);
  const layout = $derived.by(() => {
    const area = { width, height };
    for (const words of wordSizes) {
      const room = { width: words.width * rem, height: words.height * rem };
      const ring = ringLayout(count, area, room, largestRadius, MIN_RADIUS_REM * rem);
      if (ring !== null) return { ...ring, words };
    }
    const words = { lineCount: 0, width: 0, height: 0 };
    const ring = ringLayout(count, area, words, largestRadius);
    return { ...(ring ?? { spots: [], radius: 0 }), words };
  });
  const radius = $derived(layout.radius);

  const servers = $derived.by(() => {
    const { scene, timeline } = cluster;
    const isOneLine = layout.words.lineCount < 3;
    return cluster.servers.flatMap((server, index) => {
      const spot = layout.spots[index];
      if (spot === undefined) return [];
      return [
        ringServer(server, spot, {
          voters: timeline.membership.voters,
          isOneLine,
          isNarrow: narrow,
          scene,
          notesOf,
          absences,
        }),
      ];
    });
  });
  const links = $derived(linksOf?.(servers) ?? ringLinks(servers, cluster.picture));

  function waitLeft(seen: ServerPicture | null): number {
    const wait = seen?.finalizeWait ?? null;
    if (wait === null) return 0;
    const left = Math.max(0, Math.min(1, 1 - (nowMs - wait.sinceMs) / wait.waitMs));
    return prefersReducedMotion.current && left > 0 ? STATIC_WAIT : left;
  }

  function isWaiting(): boolean {
    for (const server of cluster.picture.servers.values()) if (waitLeft(server) > 0) return true;
    return false;
  }

  function draw(): void {
    if (!cluster.playhead.isLive) {
      flights = new Flights();
      cluster.takeFresh();
      const { timeline, picture, playhead, chosen } = cluster;
      inAir = pausedFlights(timeline, picture, playhead.momentMs ?? 0, chosen);
      drawWait();
      return;
    }
    const atMs = performance.now();
    const { rows, untoldCount } = cluster.takeFresh();
    const { allowance, isShort } = frameBudget;
    // An invisible ring draws no messages, and does not count them as left out.
    inAir = [
      ...flights.frame(onScreen.seen ? rows : [], onScreen.seen ? untoldCount : 0, atMs, allowance),
    ];
    inAirMs = atMs;
    if (inAir.length > 0 || flights.drawn.allCount > 0) frameBudget.draw(draw);
    if (!onScreen.due(atMs)) return;
    note(flights.drawn, isShort, atMs);
    drawWait();
  }

  function note(next: Drawn, isShort: boolean, atMs: number): void {
    const same =
      isFlood(next) === isFlood(drawn) &&
      next.allCount > 0 === drawn.allCount > 0 &&
      isShort === short;
    if (same && atMs - notedMs < NOTE_MS) return;
    notedMs = atMs;
    drawn = next;
    short = isShort;
  }

  /** The real duration of the drawn messages. */
  const tookText = $derived.by(() => {
    const times = inAir.flatMap(({ row: { sentMs, receivedMs } }) =>
      sentMs === null || receivedMs === null ? [] : [receivedMs - sentMs],
    );
    if (times.length === 0) return '';
    const [least, most] = [Math.min(...times), Math.max(...times)].map(millisecondsText);
    return ` They really took ${least === most ? least : `${least} to ${most}`} ms.`;
  });

  const isFlood = ({ shownCount, allCount }: Drawn): boolean => allCount > shownCount;

  let waitFrame = 0;

  /** Draws waits with every frame, since they are short. Stops while the moment is paused. */
  function drawWait(): void {
    const hasMoved = cluster.nowMs !== nowMs;
    nowMs = cluster.nowMs;
    cancelAnimationFrame(waitFrame);
    if (hasMoved && isWaiting()) waitFrame = requestAnimationFrame(drawWait);
  }

  $effect(() => {
    if (cluster.version >= 0 && cluster.playhead.atMs >= 0) untrack(draw);
  });

  onDestroy(() => cancelAnimationFrame(waitFrame));
</script>

<div class="frame" {@attach onScreen.attach}>
  <div
    class="ring"
    bind:clientWidth={width}
    bind:clientHeight={height}
    style:min-height={narrow
      ? `${Math.min(14 + 2 * count, 28 + count / 2)}rem`
      : 'min(12rem, 28svh)'}
    data-testid="ring"
    translate="no"
  >
    <RingLinks {links} {width} {height} {radius} />
    {@render more?.(servers, radius, layout.words)}
    <MessagesInAir
      {inAir}
      nowMs={inAirMs}
      places={servers}
      radius={radius + 4}
      {width}
      {rem}
      chosen={cluster.chosen}
      onchoose={(row) => {
        cluster.chosen = row;
        if (row.sentMs !== null) cluster.playhead.show(row.sentMs);
      }}
    />
    <ul
      aria-label="Servers"
      data-testid="members"
      style:--radius="{radius}px"
      style:--words-width="{layout.words.width}rem"
      style:--words-height="{layout.words.height}rem"
    >
      {#each servers as server (server.sid)}
        <RingServer
          {server}
          link={linkToSelf(server, links)}
          {radius}
          lineCount={layout.words.lineCount}
          middle={{ x: width / 2, y: height / 2 }}
          left={waitLeft(server.picture)}
          isNarrow={narrow}
          isSmall={radius < 2.5 * rem}
          url={seatUrl !== null && server.presence === 'absent' && server.disk !== 'elsewhere'
            ? seatUrl(server.sid)
            : null}
          {onwhy}
          {askText}
        />
      {/each}
    </ul>
  </div>
  <p class="muted note" class:recorded={cluster.scene !== 'room'} data-testid="drawn">
    {#if !cluster.playhead.isLive}
      Each message stands where it was at this moment.
    {:else if isFlood(drawn)}
      {drawn.shownCount} of {drawn.allCount} messages of the last second are drawn.
      {#if short}
        They are fewer, and move less smoothly, since this machine is busy: the servers come first.
      {/if}
    {:else if drawn.allCount > 0}
      Messages are drawn slowly, one after the other.{tookText}
    {:else if cluster.everyMessage}
      No messages at this moment.
    {:else}
      You see votes, and how a new leader starts. Tick “Every message” for the rest.
    {/if}
  </p>
</div>

<style>
  .frame {
    display: flex;
    flex: 1;
    flex-direction: column;
    min-width: 0;
  }

  .ring {
    position: relative;
    flex: 1;
    /* Movement in it causes no layout or painting elsewhere. */
    contain: strict;
  }

  .note {
    margin-top: var(--space-2);
    font-size: var(--text-sm);
  }

  /* The lab and the film of an incident show the speed of time themselves. */
  .recorded {
    display: none;
  }

  /* On a low screen the sentence above needs the space. */
  @media (max-height: 48rem) {
    :global(:root[data-size='projector']) .note {
      display: none;
    }
  }

  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }
</style>
