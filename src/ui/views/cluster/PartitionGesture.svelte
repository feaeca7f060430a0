<!-- Dragging a line across the parent element partitions the network. A press without a drag stays a click. -->
<script lang="ts">
  import { serversText } from './faults.ts';
  import {
    angleOf,
    boxAt,
    boxStyle,
    distance,
    type Point,
    type Segment,
    type Size,
    splitByLine,
  } from './geometry.ts';
  import type { ServerBox } from './layout.ts';

  interface Props {
    area: Size;
    servers: readonly ServerBox[];
    onpartition: (groups: readonly (readonly number[])[]) => void;
  }

  const { area, servers, onpartition }: Props = $props();

  /** A shorter movement, in rem, is an unsteady click. */
  const MIN_DRAG = 1;
  const LINE: Size = { width: 400, height: 0 };

  let drag = $state.raw<Segment | null>(null);

  /** The smaller side first. Null unless the line passes between servers. */
  const sides = $derived.by(() => {
    if (drag === null) return null;
    const split = splitByLine(drag, servers).toSorted((a, b) => a.length - b.length);
    const [few = [], many = []] = split;
    return few.length === 0 ? null : { few, many };
  });
  const sidsOf = (boxes: readonly ServerBox[]): number[] => boxes.map(({ sid }) => sid);

  /** Listens on the parent, since a drag may start on a link. */
  function listen({ parentElement: canvas }: Element): (() => void) | undefined {
    if (canvas === null) return undefined;
    let start: Point | null = null;
    let hasDragged = false;
    const pointOf = ({ clientX, clientY }: PointerEvent): Point => {
      const { left, top, width } = canvas.getBoundingClientRect();
      const remPerPixel = area.width / width;
      return { x: (clientX - left) * remPerPixel, y: (clientY - top) * remPerPixel };
    };
    const cancel = (): void => {
      start = null;
      drag = null;
    };
    const press = (event: PointerEvent): void => {
      hasDragged = false;
      // Ignore a drag that starts on a card, which is an attempt to move the card or select its
      // text. A drag that starts on a menu is heading for a menu entry.
      const isOnCard =
        event.target instanceof Element && event.target.closest('li, .menu') !== null;
      start = event.isPrimary && event.button === 0 && !isOnCard ? pointOf(event) : null;
    };
    const move = (event: PointerEvent): void => {
      if (start === null || !event.isPrimary) return;
      // The button was released outside, before the pointer was captured.
      if (event.buttons === 0) return cancel();
      const end = pointOf(event);
      if (drag === null && distance(start, end) < MIN_DRAG) return;
      if (!hasDragged) canvas.setPointerCapture(event.pointerId);
      hasDragged = true;
      drag = [start, end];
    };
    const release = (): void => {
      const groups = sides === null ? null : [sidsOf(sides.few), sidsOf(sides.many)];
      cancel();
      if (groups !== null) onpartition(groups);
    };
    const suppressClick = (event: MouseEvent): void => {
      if (hasDragged && event.detail > 0) event.stopPropagation();
      hasDragged = false;
    };
    const cancelOnEscape = (event: KeyboardEvent): void => {
      if (event.key === 'Escape') cancel();
    };
    const listening = new AbortController();
    const { signal } = listening;
    canvas.addEventListener('pointerdown', press, { signal });
    canvas.addEventListener('pointermove', move, { signal });
    canvas.addEventListener('pointerup', release, { signal });
    canvas.addEventListener('pointercancel', cancel, { signal });
    canvas.addEventListener('click', suppressClick, { signal, capture: true });
    window.addEventListener('keydown', cancelOnEscape, { signal });
    return () => listening.abort();
  }
</script>

<div {@attach listen}>
  {#if drag !== null}
    <span
      class={['line', { cuts: sides !== null }]}
      style={boxStyle(boxAt(drag[0], LINE))}
      style:rotate="{angleOf(drag)}rad"
    ></span>
    {#each sides?.few ?? [] as box (box.sid)}<span class="side" style={boxStyle(box)}></span>{/each}
    <p role="status" data-testid="cut-sides">
      {sides === null
        ? 'Drag between servers to partition them'
        : `Release to cut off ${serversText(sidsOf(sides.few))}`}
    </p>
  {/if}
</div>

<style>
  div {
    position: absolute;
    z-index: 2;
    inset: 0;
    pointer-events: none;
  }

  span,
  p {
    position: absolute;
  }

  .line {
    border-top: 0.125rem dashed var(--wire);
  }

  .cuts {
    border-color: var(--danger);
  }

  .side {
    border-radius: 0.6875rem;
    outline: 0.125rem solid var(--danger);
    outline-offset: 0.125rem;
  }

  p {
    inset: auto 0 var(--space-1);
    width: fit-content;
    max-width: 90%;
    margin: auto;
    padding: var(--space-1) var(--space-3);
    border-radius: var(--radius);
    background: var(--text);
    color: var(--surface);
    font-size: var(--text-sm);
  }
</style>
