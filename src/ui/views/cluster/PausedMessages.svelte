<!-- The messages between servers, and to and from clients, each where it is at the shown moment. -->
<script lang="ts">
  import { counted, explainMessage } from '../../../events/narration/index.ts';
  import type { MessageRow } from '../../../events/model/index.ts';
  import type { ClusterState } from '../../state/clusterState.svelte.ts';
  import type { Box } from './geometry.ts';
  import { type Pill, pillLabels, placePill, type Route, type Space } from './labelLayout.ts';
  import { isBetween, type Layout } from './layout.ts';
  import MessagePill from './MessagePill.svelte';
  import { pausedFlights } from './pausedFlights.ts';
  import type { ClientMark } from './types.ts';
  import { findMessageCourse, type StrandedLink } from './strands.ts';
  import { isSlowKind } from './slowFlights.ts';

  interface Props {
    cluster: ClusterState;
    layout: Layout;
    clients: readonly ClientMark[];
    links: readonly StrandedLink[];
    space: Space;
    onselect: (row: MessageRow) => void;
  }

  const { cluster, layout, clients, links, space, onselect }: Props = $props();

  /** With more messages than this, only the selected one has a label. */
  const MAX_LABEL_COUNT = 12;
  const MAX_MESSAGE_COUNT = 80;

  const serverBox = (sid: number): Box | undefined => layout.servers.find((box) => box.sid === sid);

  const placed = $derived.by(() => {
    const { timeline, picture, playhead, selectedRow, focus } = cluster;
    const obstacles = [...space.obstacles];
    function place(
      [from, to]: readonly (Box | undefined)[],
      labels: readonly string[],
      fraction: number,
      course: Pick<Route, 'aside' | 'line'> = {},
    ): Pill | null {
      if (from === undefined || to === undefined) return null;
      const pill = placePill({ from, to, labels, ...course }, fraction, {
        area: space.area,
        obstacles,
      });
      if (pill !== null) obstacles.push(pill);
      return pill;
    }
    // Leave out the messages that slow motion delays, because `SlowMessages` draws those.
    const isSlowed = (row: MessageRow): boolean => cluster.snapshot.isSlowed && isSlowKind(row);
    const flights = pausedFlights(
      timeline,
      picture,
      playhead.atMs,
      selectedRow,
      focus?.messageKinds,
    ).filter(({ row }) => isBetween(row, layout.servers) && !isSlowed(row));
    const peer = flights.slice(0, MAX_MESSAGE_COUNT).map(({ row, fraction, queuedCount }) => {
      const hasLabel = row.id === selectedRow?.id || flights.length <= MAX_LABEL_COUNT;
      const isQueue = queuedCount > (focus === null ? 0 : 1);
      const labels = isQueue
        ? [`${counted(queuedCount, 'message')} waiting`, `${queuedCount} waiting`]
        : pillLabels(row);
      const ends = [serverBox(row.from), serverBox(row.to)];
      return {
        row,
        isQueue,
        pill: place(ends, hasLabel ? labels : [], fraction, findMessageCourse(row, links)),
      };
    });
    const client = (focus === null ? clients : []).flatMap(({ id, server, messages }) =>
      messages.map((message) => {
        const { label, isPing, isToServer, fraction } = message;
        const ends = [layout.clients.boxes.get(id), serverBox(server)];
        const labels = isPing ? [] : [label, ...label.split(' ', 1)];
        return { message, pill: place(isToServer ? ends : ends.toReversed(), labels, fraction) };
      }),
    );
    return { peer, client };
  });

  // Discard new messages while paused. Otherwise they would pile up, and all be animated when the
  // view is live again.
  $effect(() => {
    if (cluster.version >= 0) cluster.takeFresh();
  });
</script>

<div aria-hidden="true">
  {#each placed.peer as { row, isQueue, pill } (row.id)}
    {#if pill !== null}
      <MessagePill
        {pill}
        kind={row.kind}
        isSelected={row.id === cluster.selectedRow?.id}
        isMuted={isQueue}
        title={isQueue ? 'These messages wait until the link is healed.' : explainMessage(row)}
        data-testid="message"
        onclick={() => onselect(row)}
      />
    {/if}
  {/each}
  {#each placed.client as { message, pill } (message.id)}
    {#if pill !== null}
      <MessagePill
        {pill}
        kind={message.isPing ? 'ping' : 'request'}
        title={message.label}
        data-testid="client-message"
      />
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
</style>
