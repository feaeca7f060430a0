<!-- The links between the servers on the ring. Each line shows its link's state, and a text lists all of them. -->
<script lang="ts">
  import { along } from './ringLayout.ts';
  import { linkWord, type RingLink } from './ringServers.ts';

  interface Props {
    links: readonly RingLink[];
    width: number;
    height: number;
    /** The radius of a server's disc. */
    radius: number;
  }

  const { links, width, height, radius }: Props = $props();

  const summary = $derived(
    links.map((link) => `link ${link.from.sid} to ${link.to.sid}: ${linkWord(link)}`).join(', '),
  );
</script>

<svg {width} {height} role="img" aria-label="Links: {summary || 'none'}">
  {#each links as link (link.key)}
    {@const start = along(link.from, link.to, 0, radius)}
    {@const end = along(link.from, link.to, 1, radius)}
    {@const middle = along(link.from, link.to, 0.5, radius)}
    <g class="link {link.state} {link.via ?? ''}" data-testid="link" data-state={link.state}>
      <line x1={start.x} y1={start.y} x2={end.x} y2={end.y} />
      {#if link.via === 'broadcast' && link.state === 'up'}
        <line class="gap" x1={start.x} y1={start.y} x2={end.x} y2={end.y} />
      {/if}
      {#if link.relayed && link.state === 'up'}
        <text x={middle.x} y={middle.y}>relay</text>
      {/if}
      {#if link.state === 'down'}
        <path d="M{middle.x - 7} {middle.y - 7}l14 14m0 -14l-14 14" class="cross" />
      {/if}
      <title>Server {link.from.sid} and {link.to.sid}: {linkWord(link)}</title>
    </g>
  {/each}
</svg>

<style>
  svg {
    position: absolute;
    inset: 0;
  }

  .link line {
    stroke: var(--text-muted);
    stroke-width: 2;
  }

  .link.broadcast line {
    stroke-width: 6;
  }

  .link line.gap {
    stroke: var(--surface);
    stroke-width: 2;
  }

  .link text {
    fill: var(--text-muted);
    stroke: var(--surface);
    stroke-width: 6;
    paint-order: stroke;
    font-size: var(--text-sm);
    text-anchor: middle;
    dominant-baseline: central;
  }

  .link.connecting line {
    stroke-width: 2;
    stroke-dasharray: 2 6;
  }

  .link.silent line {
    stroke: var(--danger);
    stroke-dasharray: 10 7;
  }

  .link.down line {
    stroke: var(--border);
    stroke-dasharray: 3 9;
  }

  .cross {
    fill: none;
    stroke: var(--danger);
    stroke-width: 3;
  }
</style>
