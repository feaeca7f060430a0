<!--
  The open election and quorum connections. A dot marks the server that opened each connection,
  since an arrow would suggest one-way traffic.
-->
<script lang="ts">
  import { angleOf, boxAt, boxStyle, distance, pointAt } from './geometry.ts';
  import type { Strand, StrandLabel } from './strands.ts';

  interface Props {
    strands: readonly Strand[];
    labels: readonly StrandLabel[];
    hidesLabels?: boolean;
  }

  const { strands, labels, hidesLabels = false }: Props = $props();

  const DOT_SIZE = 0.5;
</script>

{#each strands as { kind, opener, acceptor, path, isFaulty } (`${kind} ${opener} ${acceptor}`)}
  <i
    class={[kind, { faulty: isFaulty }]}
    style={boxStyle(boxAt(pointAt(path, 0.5), { width: distance(...path), height: DOT_SIZE }))}
    style:rotate="{angleOf(path)}rad"
    data-testid="strand"
    data-kind={kind}
    data-from={opener}
    data-to={acceptor}
  ></i>
{/each}
{#each labels as label, index (index)}
  <span
    class={[label.kind, { hidden: hidesLabels }]}
    style={boxStyle(label)}
    aria-hidden="true"
    data-testid="strand-label"
  >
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

  /*
   * A label reappears only after a delay, so that it does not blink between two steps of slow
   * motion.
   */
  span {
    transition: visibility 0s 1s;
  }

  span.hidden {
    visibility: hidden;
    transition: none;
  }

  /*
   * Faded, so that in dark mode the quorum strand does not look as bright as the election strand.
   */
  i.quorum {
    opacity: 0.6;
  }

  .quorum {
    --thickness: 0.19rem;

    color: var(--text-muted);
  }

  /* The connection is still open, but is faded because the link's fault matters more. */
  i.faulty {
    opacity: 0.25;
  }

  /* Forced colours would remove the backgrounds, which are the line itself. */
  i {
    forced-color-adjust: none;
  }

  i::before,
  i::after {
    position: absolute;
    background: currentcolor;
    content: '';
  }

  i::before {
    inset: calc(50% - var(--thickness) / 2) 0.1rem auto 0.5rem;
    height: var(--thickness);
  }

  i::after {
    inset: 0 auto 0 0.05rem;
    width: 0.5rem;
    border-radius: 50%;
  }

  i:not(.quorum)::after {
    border: var(--thickness) solid;
    background: var(--surface);
  }

  .dropped::before {
    background: repeating-linear-gradient(90deg, currentcolor 0 0.25rem, transparent 0 0.5rem);
  }
</style>
