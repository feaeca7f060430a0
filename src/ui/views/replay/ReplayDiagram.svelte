<!-- The servers at one step of a replay. Its messages move once, and then rest on their way or at their receiver. -->
<script lang="ts">
  import type { Attachment } from 'svelte/attachments';
  import { prefersReducedMotion } from 'svelte/motion';
  import { explainMessage } from '../../../events/narration/index.ts';
  import { placeClients } from '../cluster/clientLayout.ts';
  import {
    type Box,
    boxAt,
    boxStyle,
    pairsOf,
    pathBetween,
    type Point,
  } from '../cluster/geometry.ts';
  import { type Pill, pillLabels, placePill } from '../cluster/labelLayout.ts';
  import MessagePill from '../cluster/MessagePill.svelte';
  import { placeLinkTags } from '../cluster/peerLinks.ts';
  import {
    findMessageCourse,
    hasRoomForStrands,
    chooseConnections,
    layOutStrands,
    placeStrandLabels,
    requestPortLabels,
    type StrandedLink,
  } from '../cluster/strands.ts';
  import Strands from '../cluster/Strands.svelte';
  import { pageSize } from '../../base/util/pageSize.svelte.ts';
  import ReplayCard from './ReplayCard.svelte';
  import { layOutReplay } from './replayLayout.ts';
  import type { ReplayPlayer } from './replayPlayer.svelte.ts';
  import ReplayTimeout from './ReplayTimeout.svelte';
  import { Writes } from '../../../events/model/index.ts';

  interface Props {
    player: ReplayPlayer;
  }

  const { player }: Props = $props();

  const POINT = { width: 0, height: 0 };
  const CLIENT_WIDTH = 6.5;
  const MOVE_MS = 900;
  const MAX_LABEL_COUNT = 6;
  /** With more servers, only the links in use are drawn. */
  const MAX_MESH_COUNT = 5;
  /** A card without a ballot box is this much lower, in rem. */
  const BALLOTS_HEIGHT = { full: 3.375, compact: 1.125 };

  let width = $state(0);
  let height = $state(0);

  const { step, replay } = $derived(player);
  const serverCount = $derived(step.servers.length);
  const layout = $derived(
    layOutReplay(
      { width: width / pageSize.rem, height: height / pageSize.rem },
      serverCount,
      replay.voters.length,
    ),
  );
  const cards = $derived(
    step.servers.flatMap((server, index) => {
      const box = layout.boxes[index];
      const spare =
        server.ballots === null ? BALLOTS_HEIGHT[layout.isCompact ? 'compact' : 'full'] : 0;
      return box === undefined
        ? []
        : { server, box: { ...box, sid: server.sid, height: box.height - spare } };
    }),
  );
  const hasStrands = $derived(
    !player.cluster.hasPlainLinks &&
      hasRoomForStrands(layout.boxes, { ...layout.area, width: width / pageSize.rem }),
  );
  const routes = $derived(
    step.messages.map(({ row, isDelivered }) => ({
      row,
      ends: [row.from, row.to],
      kind: row.kind,
      labels: step.messages.length > MAX_LABEL_COUNT ? [] : pillLabels(row).slice(-1),
      title: explainMessage(row, new Writes(player.cluster.timeline.labels, player.step.logs)),
      isDelivered,
    })),
  );
  const dialsOf = (ends: readonly number[]) =>
    (step.dials ?? []).filter(({ from, to }) => ends.includes(from) && ends.includes(to));

  /** The connections that a step is about are drawn even where other links are single lines. */
  function connectionsOf(ends: readonly number[]): StrandedLink['connections'] {
    const dials = dialsOf(ends);
    if (dials.length > 0)
      return dials.map(({ from, to }) => ({
        port: from < to ? 'dropped' : 'election',
        opener: from,
      }));
    return chooseConnections(
      hasStrands ? (step.connections.get(ends.join()) ?? null) : null,
      replay.voters.length,
      step.servers.some(({ sid, state }) => ends.includes(sid) && state === 'LOOKING') ||
        routes.some(
          (route) => route.kind === 'vote' && route.ends.every((sid) => ends.includes(sid)),
        ),
    );
  }

  const isCut = (ends: readonly number[]): boolean =>
    step.cutLinks.some((link) => link.every((sid) => ends.includes(sid)));
  const links = $derived(
    pairsOf(cards).flatMap(([one, other]) => {
      const sids = [one.server.sid, other.server.sid];
      const isUsed = routes.some(({ ends }) => ends.every((sid) => sids.includes(sid)));
      const isExpected =
        serverCount <= MAX_MESH_COUNT && sids.some((sid) => replay.voters.includes(sid));
      const connections = connectionsOf(sids);
      if (!isUsed && !isExpected && !connections?.length && !isCut(sids)) return [];
      const missing = one.server.absence !== null || other.server.absence !== null;
      return {
        key: sids.join(),
        from: one.box,
        to: other.box,
        fault: isCut(sids) ? 'cut' : null,
        isRelayed: false,
        connections,
        state: {
          used: isUsed && connections === null,
          idle: connections?.length === 0,
          stranded: Boolean(connections?.length),
          missing,
          cut: isCut(sids),
        },
      };
    }),
  );
  const tags = $derived([
    ...placeLinkTags(
      links,
      layout.area,
      cards.map(({ box }) => box),
    ).values(),
  ]);
  const client = $derived.by(() => {
    const home = cards.find(({ server }) => server.sid === step.client?.server);
    if (step.client === undefined || home === undefined) return null;
    const slot = {
      id: 'client',
      server: step.client.server,
      width: CLIENT_WIDTH,
      hasStatus: false,
    };
    const servers = cards.map(({ server: { sid }, box }) => ({ ...box, sid, isOnPolygon: true }));
    const corner = boxAt({ x: 0, y: 0 }, POINT);
    const free = placeClients([slot], { area: layout.area, corner, servers }).boxes.get(slot.id);
    // The fallback place is just below the client's server. A write's replay shows no ballot boxes,
    // so that space is free.
    const below = { x: home.box.x, y: home.box.y + home.box.height / 2 + 0.7 };
    return {
      ...step.client,
      home: home.box,
      box: free ?? boxAt(below, { width: CLIENT_WIDTH, height: 1.3 }),
    };
  });
  const clientPill = $derived.by(() => {
    if (client === null || (step.kind !== 'request' && step.kind !== 'reply')) return null;
    const [from, to] =
      step.kind === 'request' ? [client.box, client.home] : [client.home, client.box];
    const pill = placePill({ from, to, labels: [step.kind] }, 0.5, {
      area: layout.area,
      obstacles: [from, to],
    });
    return pill && { pill, start: pathBetween(from, to)?.[0] ?? from };
  });
  const pills = $derived.by(() => {
    const obstacles: Box[] = [
      ...cards.map(({ box }) => box),
      ...tags,
      ...(client ? [client.box] : []),
    ];
    return routes.flatMap((route) => {
      const [from, to] = route.ends.map(
        (sid) => cards.find(({ server }) => server.sid === sid)?.box,
      );
      if (from === undefined || to === undefined) return [];
      const isTwoWay = routes.some(({ ends }) => ends.toReversed().join() === route.ends.join());
      const fraction = route.isDelivered ? 1 : isTwoWay || isCut(route.ends) ? 0.15 : 0.5;
      const { labels } = route;
      const space = { area: layout.area, obstacles };
      const { aside } = findMessageCourse(route.row, links);
      const onLink = placePill({ from, to, labels, aside }, fraction, space);
      // Between cards that are close together, a label fits only beside the link.
      const beside = placePill(
        { from: boxAt(from, POINT), to: boxAt(to, POINT), labels },
        0.5,
        space,
      );
      const pill = onLink?.label || !beside?.label ? onLink : beside;
      if (pill === null) return [];
      obstacles.push(pill);
      return { ...route, pill, start: pathBetween(from, to, POINT, aside)?.[0] ?? from };
    });
  });
  const strands = $derived(layOutStrands(links));
  const strandLabels = $derived.by(() => {
    const ofDials = strands
      .filter(({ opener, acceptor }) => dialsOf([opener, acceptor]).length > 0)
      .map((strand) => {
        const { kind, opener, acceptor } = strand;
        const texts =
          kind === 'dropped'
            ? [`dropped: ${opener} < ${acceptor}`, 'dropped']
            : [`kept: ${opener} > ${acceptor}`, 'kept'];
        return { strands: [strand], texts };
      });
    const obstacles = [
      ...cards.map(({ box }) => box),
      ...tags,
      ...pills.map(({ pill }) => pill),
      client?.box ?? [],
      clientPill?.pill ?? [],
    ].flat();
    return placeStrandLabels(ofDials.length > 0 ? ofDials : requestPortLabels(strands), links, {
      area: layout.area,
      obstacles,
    });
  });

  const move =
    (start: Point, pill: Pill): Attachment<HTMLElement> =>
    (element) => {
      if (prefersReducedMotion.current) return;
      const translate = [start, pill].map(({ x, y }) => `${x}rem ${y}rem`);
      const animation = element.animate({ translate }, { duration: MOVE_MS, easing: 'ease-out' });
      return () => animation.cancel();
    };
</script>

<div class="frame" bind:clientWidth={width} bind:clientHeight={height} data-testid="ring">
  {#if width > 0}
    <div
      class="canvas"
      style:width="{layout.area.width}rem"
      style:height="{layout.area.height}rem"
      style:scale={layout.scale}
    >
      <svg viewBox="0 0 {layout.area.width} {layout.area.height}" aria-hidden="true">
        {#each links as { key, from, to, state } (key)}
          <line class={state} x1={from.x} y1={from.y} x2={to.x} y2={to.y} />
        {/each}
        {#if client !== null}
          <line x1={client.box.x} y1={client.box.y} x2={client.home.x} y2={client.home.y} />
        {/if}
      </svg>
      <Strands {strands} labels={strandLabels} />
      {#each tags as tag, index (index)}
        <span class="tag danger" style={boxStyle(tag)} data-testid="cut">
          {tag.label}
        </span>
      {/each}
      {#if client !== null}
        <span
          class={['tag client', { accent: client.hasReply }]}
          style={boxStyle(client.box)}
          data-testid="replay-client"
        >
          {client.hasReply
            ? 'Client has reply'
            : client.isReplyLost
              ? 'Reply lost'
              : 'Client waits'}
        </span>
      {/if}
      <div aria-hidden="true">
        {#if clientPill !== null}
          <MessagePill
            pill={clientPill.pill}
            kind="request"
            {@attach move(clientPill.start, clientPill.pill)}
          />
        {/if}
        {#each pills as { pill, start, kind, title }, index (index)}
          <MessagePill {pill} {kind} {title} data-testid="message" {@attach move(start, pill)} />
        {/each}
      </div>
      <ul aria-label="Servers" data-testid="members">
        {#each cards as { server, box } (server.sid)}
          {const waitMs = $derived(step.waitsMs?.get(server.sid) ?? 0)}
          {#snippet timeout()}<ReplayTimeout {waitMs} stepMs={player.stepMs} />{/snippet}
          <ReplayCard
            timeout={waitMs > 0 ? timeout : undefined}
            cutOffFrom={replay.voters.filter((sid) => isCut([sid, server.sid]))}
            {server}
            {box}
            servers={step.servers}
            voters={replay.voters}
            isSelf={
              player.cluster.playhead.hasPresent && server.sid === player.cluster.timeline.self
            }
            isActing={step.sids.includes(server.sid)}
            isCompact={layout.isCompact}
          />
        {/each}
      </ul>
    </div>
  {/if}
</div>

<style>
  .frame {
    position: relative;
    flex: 1;
    min-height: var(--diagram-min, 8rem);
    contain: strict;
  }

  .canvas {
    position: absolute;
    transform-origin: 0 0;
  }

  svg {
    position: absolute;
    width: 100%;
    height: 100%;
  }

  line {
    stroke: var(--wire);
    stroke-width: 0.08;
  }

  .used {
    stroke-width: 0.16;
  }

  .idle {
    stroke: var(--border);
  }

  .stranded {
    stroke: none;
  }

  .missing {
    stroke-dasharray: 0.1875 0.375;
  }

  .cut {
    stroke: var(--danger);
    stroke-dasharray: 0.375;
  }

  .tag {
    position: absolute;
    z-index: 2;
    display: grid;
    place-content: center;
    padding: 0;
    border-radius: 1rem;
  }

  .client {
    border: 1px solid var(--wire);
  }

  /* Messages come out from behind their sender. */
  ul {
    position: absolute;
    z-index: 2;
    margin: 0;
    padding: 0;
    list-style: none;
  }
</style>
