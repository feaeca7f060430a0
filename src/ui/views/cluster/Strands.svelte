<!-- The open election and quorum connections. Each is an arrow from the server that opened it. -->
<script lang="ts">
  import { angleOf, boxAt, boxStyle, distance, pointAt } from './geometry.ts';
  import type { Strand, StrandLabel } from './strands.ts';

  interface Props {
    strands: readonly Strand[];
    labels: readonly StrandLabel[];
  }

  const { strands, labels }: Props = $props();

  const HEAD_WIDTH = 0.5;
</script>

{#each strands as { kind, opener, acceptor, path, isFaulty } (`${kind} ${opener} ${acceptor}`)}
  <i
    class={[kind, { faulty: isFaulty }]}
    style={boxStyle(boxAt(pointAt(path, 0.5), { width: distance(...path), height: HEAD_WIDTH }))}
    style:rotate="{angleOf(path)}rad"
    data-testid="strand"
    data-kind={kind}
    data-from={opener}
    data-to={acceptor}
  ></i>
{/each}
{#each labels as label, index (index)}
  <span class={label.kind} style={boxStyle(label)} aria-hidden="true" data-testid="strand-label">
    {label.text}
  </span>
{/each}

<style>
  i,
  span {
    --thickness: 0.08rem;

    position: absolute;
    color: var(--looking);
    font-size: var(--text-xs);
    line-height: 1rem;
    text-align: center;
    white-space: nowrap;
    pointer-events: none;
  }

  i {
    opacity: 0.55;
  }

  .quorum {
    --thickness: 0.19rem;

    color: var(--text-muted);
  }

  /* Still open, but the link's fault matters more. */
  .faulty {
    opacity: 0.25;
  }

  i::before,
  i::after {
    position: absolute;
    background: currentcolor;
    content: '';
  }

  i::before {
    inset: calc(50% - var(--thickness) / 2) 0.55rem auto 0;
    height: var(--thickness);
  }

  i::after {
    inset: 0 0.1rem 0 auto;
    width: 0.55rem;
    clip-path: polygon(0 0, 100% 50%, 0 100%);
  }

  .dropped::before {
    background: repeating-linear-gradient(90deg, currentcolor 0 0.25rem, transparent 0 0.5rem);
  }
</style>
