<!-- The clients on the ring, each beside its server, and their messages where they are at the shown moment. -->
<script lang="ts">
  import { MARKS } from '../../state/marks.ts';
  import { pageSize } from '../../util/pageSize.svelte.ts';
  import { cutToWidth, textWidth } from '../../messages/textWidth.ts';
  import { along, type Size } from '../../cluster/ringLayout.ts';
  import type { LabState } from '../labState.svelte.ts';
  import { clientSpots, type ServerSpot } from './clientSpots.ts';
  import { letterSpots } from './letterSpots.ts';

  interface Props {
    lab: LabState;
    places: readonly ServerSpot[];
    /** The radius of a server's disc. */
    radius: number;
    /** The size of a server's text, in rem. */
    words: Size;
  }

  const { lab, places, radius, words }: Props = $props();

  const NAME_REM = 0.875;
  const HEIGHT_REM = 1.5;
  const PADDING_REM = 0.5;
  const LINE_REM = { long: 6, short: 2.5 };
  const MARK_REM = 0.42;
  const SAYING_REM = { width: 7, height: 1.3 };

  let width = $state(0);
  let height = $state(0);

  const rem = $derived(pageSize.rem);
  const clients = $derived(lab.clients.filter(({ home }) => home !== null));
  // The places are looked for only when one of these changes. Servers get new texts with every write.
  const homes = $derived(clients.map(({ name, home }) => `${name} ${home}`).join('\n'));
  const corners = $derived(
    places.map(({ sid, x, y, words: at }) => [sid, x, y, at.x, at.y].join(' ')).join('\n'),
  );
  const spots = $derived.by(() => {
    const servers = corners.split('\n').map((corner): ServerSpot => {
      const [sid = 0, x = 0, y = 0, left = 0, top = 0] = corner.split(' ').map(Number);
      return { sid, x, y, words: { x: left, y: top } };
    });
    const named = homes === '' ? [] : homes.split('\n').map((home) => home.split(' '));
    return clientSpots(
      named.map(([name = '', sid]) => ({
        name,
        sid: Number(sid),
        size: {
          width: textWidth(name, NAME_REM * rem, true) + 2 * PADDING_REM * rem,
          height: HEIGHT_REM * rem,
        },
      })),
      {
        area: { width, height },
        servers,
        radius,
        words: { width: words.width * rem, height: words.height * rem },
        line: { long: LINE_REM.long * rem, short: LINE_REM.short * rem },
        saying: { width: SAYING_REM.width * rem, height: SAYING_REM.height * rem },
      },
    );
  });
  const letters = $derived(
    letterSpots(lab.clientMessages, lab.position.timeMs).flatMap(({ letter, fraction }) => {
      const spot = spots.find(({ name }) => name === letter.client);
      if (spot === undefined || spot.server.sid !== letter.server) return [];
      const [from, to] = letter.toServer ? spot.line.toReversed() : spot.line;
      if (from === undefined || to === undefined) return [];
      const { x, y } = along(from, to, fraction, 0);
      return [{ letter, x, y }];
    }),
  );

  /** The words of the newest message between the client and its server. */
  function sayingOf(name: string): string | null {
    const said = letters.findLast(({ letter }) => letter.client === name && !letter.isPing);
    if (said === undefined) return null;
    return cutToWidth(said.letter.words, SAYING_REM.width * rem, NAME_REM * rem, true);
  }

  const isConnected = (name: string): boolean =>
    clients.some((client) => client.name === name && client.server !== null);
</script>

<div bind:clientWidth={width} bind:clientHeight={height}>
  <svg {width} {height} aria-hidden="true">
    {#each spots as { name, line: [server, client] } (name)}
      {#if isConnected(name)}<line x1={server.x} y1={server.y} x2={client.x} y2={client.y} />{/if}
    {/each}
    {#each letters as { letter, x, y } (letter.id)}
      {@const { path } = MARKS[letter.isPing ? 'ping' : 'request']}
      <path
        d={path(MARK_REM * rem)}
        transform="translate({x} {y})"
        class:answer={!letter.toServer || letter.isPing}
        data-testid="letter"
      />
    {/each}
  </svg>
  {#each spots as { name, x, y, saying } (name)}
    {@const words = sayingOf(name)}
    <span
      class="client"
      class:lost={!isConnected(name)}
      style:left="{x}px"
      style:top="{y}px"
      data-testid="client-mark"
      data-name={name}
    >
      {name}
    </span>
    {#if words !== null && saying !== null}
      <span class="saying" style:left="{saying.x}px" style:top="{saying.y}px">{words}</span>
    {/if}
  {/each}
</div>

<style>
  div,
  svg {
    position: absolute;
    inset: 0;
    pointer-events: none;
  }

  line {
    stroke: var(--text-muted);
    stroke-dasharray: 2 4;
    stroke-width: 1.5;
  }

  path {
    fill: var(--request);
    stroke: var(--request);
    stroke-width: 1.5;
  }

  .answer {
    fill: var(--surface);
  }

  span {
    position: absolute;
    font-size: var(--text-sm);
    font-weight: 600;
    white-space: nowrap;
    translate: -50% -50%;
  }

  .client {
    padding: 0 var(--space-2);
    border: 1px solid var(--request);
    border-radius: 1rem;
    background: var(--surface);
  }

  /* It looks for a server. */
  .lost {
    border-style: dashed;
    opacity: 0.7;
  }

  .saying {
    padding-inline: 0.2em;
    border-radius: 0.2em;
    background: var(--surface);
    color: var(--request);
  }
</style>
