<!--
  A line drawn across the ring parts the network. Until the pointer or finger is lifted, it shows which servers would be on which
  side. A press without a stroke stays a click on the server or link below it.
-->
<script lang="ts">
  import { isComposing } from '../util/composing.ts';
  import type { Point } from './ringLayout.ts';
  import { cutSides } from './cutSides.ts';

  interface Props {
    places: readonly (Point & { readonly sid: number })[];
    /** The radius of a server's disc. */
    radius: number;
    oncut: (one: readonly number[], other: readonly number[]) => void;
  }

  const { places, radius, oncut }: Props = $props();

  /** A shorter movement is a click by an unsteady hand. */
  const SHORTEST_STROKE_PIXELS = 16;
  /** Longer than any ring is wide. */
  const LINE_PIXELS = 10_000;

  interface Stroke {
    readonly from: Point;
    readonly to: Point;
  }

  let stroke = $state.raw<Stroke | null>(null);

  const sides = $derived(stroke === null ? null : cutSides(stroke.from, stroke.to, places));
  const isCut = $derived(sides !== null && sides.left.length > 0 && sides.right.length > 0);
  const line = $derived.by(() => {
    if (stroke === null) return null;
    const { from, to } = stroke;
    const scale = LINE_PIXELS / Math.hypot(to.x - from.x, to.y - from.y);
    const [x, y] = [(to.x - from.x) * scale, (to.y - from.y) * scale];
    return `M${from.x - x} ${from.y - y}L${from.x + x} ${from.y + y}`;
  });

  /** Listens on the whole ring, since a line may begin on a link. */
  function listen(layer: Element): (() => void) | undefined {
    const ring = layer.parentElement;
    if (ring === null) return undefined;
    let from: Point | null = null;
    let hasDrawn = false;
    const pointOf = ({ clientX, clientY }: PointerEvent): Point => {
      const { left, top } = ring.getBoundingClientRect();
      return { x: clientX - left, y: clientY - top };
    };
    const end = (): void => {
      from = null;
      stroke = null;
    };
    const press = (event: PointerEvent): void => {
      hasDrawn = false;
      from = event.isPrimary && event.button === 0 ? pointOf(event) : null;
    };
    const move = (event: PointerEvent): void => {
      if (from === null || !event.isPrimary) return;
      const to = pointOf(event);
      if (stroke === null && Math.hypot(to.x - from.x, to.y - from.y) < SHORTEST_STROKE_PIXELS)
        return;
      if (!hasDrawn) ring.setPointerCapture(event.pointerId);
      hasDrawn = true;
      stroke = { from, to };
    };
    const lift = (): void => {
      const cut = isCut ? sides : null;
      end();
      if (cut !== null) oncut(cut.left, cut.right);
    };
    /** The press that began the line may end as a click on what was below it. */
    const click = (event: MouseEvent): void => {
      if (hasDrawn) event.stopPropagation();
      hasDrawn = false;
    };
    const cancel = (event: KeyboardEvent): void => {
      if (event.key === 'Escape' && !isComposing(event)) end();
    };
    const listening = new AbortController();
    const { signal } = listening;
    ring.addEventListener('pointerdown', press, { signal });
    ring.addEventListener('pointermove', move, { signal });
    ring.addEventListener('pointerup', lift, { signal });
    ring.addEventListener('pointercancel', end, { signal });
    ring.addEventListener('click', click, { signal, capture: true });
    window.addEventListener('keydown', cancel, { signal });
    return () => listening.abort();
  }
</script>

<div class="layer" {@attach listen}>
  {#if line !== null && sides !== null}
    <svg aria-hidden="true">
      <path d={line} class:cuts={isCut} />
      {#each places as { sid, x, y } (sid)}
        <circle cx={x} cy={y} r={radius + 6} class:other={sides.right.includes(sid)} />
      {/each}
    </svg>
    <p role="status" data-testid="cut-sides">
      {#if isCut}{sides.left.join(' ')} <span aria-hidden="true">✂</span> {sides.right.join(' ')}
      {:else}Draw between the servers{/if}
    </p>
  {/if}
</div>

<style>
  .layer {
    position: absolute;
    z-index: 2;
    inset: 0;
    pointer-events: none;
  }

  svg {
    width: 100%;
    height: 100%;
  }

  path {
    stroke: var(--text-muted);
    stroke-width: 2;
    stroke-dasharray: 6 6;
  }

  .cuts {
    stroke: var(--danger);
    stroke-width: 4;
  }

  circle {
    fill: none;
    stroke: var(--accent);
    stroke-width: 4;
  }

  .other {
    stroke: var(--danger);
    stroke-dasharray: 8 5;
  }

  p {
    position: absolute;
    top: 50%;
    left: 50%;
    padding: 0 var(--space-3);
    border: 1px solid var(--danger);
    border-radius: var(--radius);
    background: var(--surface);
    font-weight: 650;
    white-space: nowrap;
    translate: -50% -50%;
  }
</style>
