<!--
  Two curves over the milliseconds after a write: in how many simulated runs it would survive a power failure, and in
  how many its client has the reply. The slider below moves through those milliseconds.
-->
<script lang="ts">
  import { counted } from '../../../../../events/narration/index.ts';
  import type { CurvePoint, DurabilityCurves } from '../../../durabilityCurves.ts';
  import { describeCurves } from './whatIfText.ts';

  interface Props {
    curves: DurabilityCurves;
    /** The moment shown, as the time since the request was sent. */
    shownMs: number;
    onshow: (afterMs: number) => void;
  }

  const { curves, shownMs, onshow }: Props = $props();

  /** Leaves room after the last step of the curves. */
  const MARGIN_FACTOR = 1.15;

  const endMs = $derived(Math.max(curves.points.at(-1)?.afterMs ?? 0, 0.1) * MARGIN_FACTOR);
  const x = (afterMs: number): string => ((afterMs / endMs) * 100).toFixed(2);
  const y = (count: number): string => (100 - (count / curves.continuationCount) * 100).toFixed(2);

  function stepPath(key: Exclude<keyof CurvePoint, 'afterMs'>): string {
    const steps = curves.points.map((point) => `H${x(point.afterMs)}V${y(point[key])}`);
    return `M0 100${steps.join('')}H100`;
  }
</script>

<figure class="field" data-testid="durability">
  <p class="row small">
    <span class="key durable">Survives a power failure</span>
    <span class="key replied">Client has the reply</span>
  </p>
  <div class="plot small muted">
    <div class="axis" aria-hidden="true">
      <span>{counted(curves.continuationCount, 'run')}</span><span>0 runs</span>
    </div>
    <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
      <path class="grid" d="M0 0H100M0 100H100" />
      <path class="replied" d={stepPath('answeredCount')} />
      <path class="durable" d={stepPath('safeCount')} />
      {#if shownMs <= endMs}<path class="cursor" d="M{x(shownMs)} 0V100" />{/if}
    </svg>
    <input
      type="range"
      min="0"
      max={endMs}
      step="0.01"
      value={Math.min(shownMs, endMs)}
      oninput={({ currentTarget }) => onshow(currentTarget.valueAsNumber)}
      aria-label="Time since the request"
      aria-valuetext="{shownMs.toFixed(2)} ms"
    />
    <p class="ends"><span>Request sent</span><span>{endMs.toFixed(1)} ms</span></p>
  </div>
  <figcaption class="small muted">{describeCurves(curves)}</figcaption>
</figure>

<style>
  figure {
    gap: var(--space-2);
  }

  .plot {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    column-gap: var(--space-3);
    padding: var(--space-1) var(--space-2) 0 0;
  }

  .axis,
  .ends {
    display: flex;
    justify-content: space-between;
    font-size: var(--text-xs);
  }

  .axis {
    flex-direction: column;
    margin-block: -0.5rem;
    text-align: end;
  }

  svg {
    width: 100%;
    height: 4.5rem;
    overflow: visible;
  }

  path {
    fill: none;
    stroke: currentcolor;
    stroke-width: 2;
    vector-effect: non-scaling-stroke;
  }

  .grid {
    color: var(--border);
    stroke-width: 1;
  }

  .cursor {
    color: var(--text);
    stroke-width: 1;
  }

  .durable {
    color: var(--commit);
  }

  .replied {
    color: var(--request);
    stroke-dasharray: 4 3;
  }

  .key::before {
    display: inline-block;
    width: 1rem;
    margin-right: var(--space-1);
    border-top: 2px solid;
    vertical-align: middle;
    content: '';
  }

  .key.replied::before {
    border-top-style: dashed;
  }

  input,
  .ends {
    grid-column: 2;
  }

  /* Wider by one thumb, so that the thumb's centre lines up with the cursor. */
  input {
    width: calc(100% + 1rem);
    min-height: 1.5rem;
    margin: 0 -0.5rem;
    padding: 0;
    border: 0;
  }
</style>
