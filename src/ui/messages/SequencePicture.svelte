<!-- A sequence diagram: a lane for each server and an arrow for each message. Only the visible part is drawn. -->
<script lang="ts">
  import { listKeys } from '../util/listKeys.ts';
  import { OnScreen } from '../util/onScreen.ts';
  import { pageSize } from '../util/pageSize.svelte.ts';
  import type { LongWork } from '../scheduling/longWork.ts';
  import { onMount, tick, untrack } from 'svelte';
  import { onLookChange, paletteOf } from './canvasPalette.ts';
  import { drawSequence, type Palette, rowText, type Sheet, timesWidth } from './drawSequence.ts';
  import { rowsAsSvg } from './exportSequence.ts';
  import { findIndexAtTime } from '../../events/rows.ts';
  import { CanvasPen } from './pen.ts';
  import { lanesOf, SequenceLayout } from './sequenceLayout.ts';
  import type { SequenceState } from './sequenceState.svelte.ts';

  interface Props {
    sequence: SequenceState;
  }

  const { sequence }: Props = $props();

  const AT_END_PIXELS = 40;
  const LINE_REM = 1.75;
  /** The place of the shown moment, as a part of the height from the top. Leaves space for later rows. */
  const MOMENT_PLACE = 0.65;

  let scroller: HTMLDivElement;
  let canvas: HTMLCanvasElement;
  let probe: HTMLSpanElement;
  let width = $state(600);
  let height = $state(400);
  let totalHeight = $state(0);
  let follows = true;
  let palette: Palette | null = null;
  let layout = new SequenceLayout([], 'order', 28, 1);
  let frame: number | undefined;
  let isGone = false;
  /** The scroll position of the last drawing. */
  let drawnTop = -1;
  /** The moment to scroll to before the next drawing. That needs the page's layout, so all other changes come first. */
  let wantedMs: number | null = null;
  /** The canvas is drawn only while it is visible. Its text for screen readers is always current. */
  const onScreen = new OnScreen(() => drawSoon());

  const rem = $derived(pageSize.rem);
  const left = $derived(timesWidth(sequence.names, rem));
  const lanes = $derived(lanesOf(sequence.shownSids, width, left));
  const isNarrow = $derived((width - left) / Math.max(1, sequence.shownSids.length) < 6 * rem);

  function updateLayout(): void {
    const { rows, spacing, zoom } = sequence;
    const wasEmpty = layout.height <= 0;
    layout = new SequenceLayout(rows, spacing, LINE_REM * rem, 2 ** zoom);
    totalHeight = Math.max(layout.height, 1);
    // Without rows, the shown moment had no place yet.
    if (wasEmpty) void tick().then(() => showMoment(sequence.cluster.playhead.momentMs));
    drawSoon();
  }

  function drawSoon(): void {
    if (isGone) return;
    frame ??= requestAnimationFrame(() => {
      frame = undefined;
      if (follows) scroller.scrollTop = scroller.scrollHeight;
      else if (wantedMs !== null) scrollToMoment(wantedMs);
      wantedMs = null;
      if (onScreen.seen) draw();
    });
  }

  function draw(): void {
    palette ??= paletteOf(probe);
    drawnTop = scroller.scrollTop;
    const context = canvas.getContext('2d');
    if (context === null) return;
    const ratio = devicePixelRatio;
    if (canvas.width !== Math.round(width * ratio)) canvas.width = Math.round(width * ratio);
    if (canvas.height !== Math.round(height * ratio)) canvas.height = Math.round(height * ratio);
    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    context.clearRect(0, 0, width, height);
    drawSequence(new CanvasPen(context), sheetOf(palette, drawnTop, height));
  }

  function sheetOf(colors: Palette, top: number, sheetHeight: number): Sheet {
    const { rows, chosen } = sequence;
    return {
      rows,
      layout,
      lanes,
      width,
      top,
      height: sheetHeight,
      rem,
      palette: colors,
      selectedId: chosen?.id ?? null,
      startMs: rows[0]?.atMs ?? 0,
      untilMs: sequence.cluster.playhead.atMs,
      names: sequence.names,
      membership: sequence.cluster.timeline.membership,
    };
  }

  export function asSvg(work: LongWork): ReturnType<typeof rowsAsSvg> {
    const colors = palette ?? paletteOf(probe);
    return rowsAsSvg((top, of) => sheetOf(colors, top, of), scroller.scrollTop, work);
  }

  /** Scrolls to the chosen row, which has moved after a change of the spacing. */
  export async function showChosen(): Promise<void> {
    await tick();
    choose(sequence.chosenAt);
  }

  function choose(index: number): void {
    const row = sequence.rows[index];
    if (row === undefined) return;
    sequence.choose(row);
    follows = false;
    const { y, endY } = layout.ends(index);
    const margin = LINE_REM * rem;
    if (y - margin < scroller.scrollTop) scroller.scrollTop = y - margin;
    else if (endY + margin > scroller.scrollTop + height)
      scroller.scrollTop = endY + margin - height;
    drawSoon();
  }

  const walk = listKeys({
    at: () => sequence.chosenAt,
    count: () => sequence.rows.length,
    go: choose,
  });

  function pick(event: MouseEvent): void {
    const top = scroller.getBoundingClientRect().top;
    const index = layout.nearest(event.clientY - top + scroller.scrollTop);
    if (index >= 0) choose(index);
  }

  /** Shows the moment that the other views show; null means live. */
  function showMoment(atMs: number | null): void {
    follows = atMs === null;
    wantedMs = atMs;
    drawSoon();
  }

  function scrollToMoment(atMs: number): void {
    const index = findIndexAtTime(sequence.rows, atMs + 0.0005) - 1;
    const { y, endY } = layout.ends(Math.max(0, index));
    const margin = LINE_REM * rem;
    if (y - margin < scroller.scrollTop || endY + margin > scroller.scrollTop + height) {
      scroller.scrollTop = endY - MOMENT_PLACE * height;
    }
  }

  $effect(() => {
    const { momentMs } = sequence.cluster.playhead;
    // Runs again when the height changes.
    if (height > 0) untrack(() => showMoment(momentMs));
  });

  // `updateLayout` reads all state on which the layout depends, so this runs again after each change.
  $effect(() => {
    if (width > 0 && height > 0) updateLayout();
  });

  // Draws even while invisible, so that the canvas never appears stretched after a change of size.
  $effect(() => {
    if (width > 0 && height > 0) untrack(draw);
  });

  onMount(() => {
    const look = (): void => {
      palette = null;
      draw();
    };
    look();
    const stop = onLookChange(look);
    return () => {
      isGone = true;
      stop();
      if (frame !== undefined) cancelAnimationFrame(frame);
    };
  });
</script>

<div class="picture">
  <div class="heads" aria-hidden="true">
    {#each sequence.shownSids as sid (sid)}
      <span style:left="{lanes.x(sid)}px">{isNarrow ? '' : 'Server '}{sid}</span>
    {/each}
  </div>
  <div
    bind:this={scroller}
    bind:clientWidth={width}
    bind:clientHeight={height}
    class="scroller"
    role="listbox"
    tabindex="0"
    aria-label="Messages and what happened, in the order of time. Walk with the arrow keys."
    aria-activedescendant="sequence-chosen"
    data-testid="sequence-rows"
    onkeydown={walk}
    onclick={pick}
    onscroll={({ currentTarget: { scrollHeight, scrollTop, clientHeight } }) => {
      // Only scrolling by hand stops following, not a change of size.
      if (scrollTop < drawnTop) follows = false;
      if (scrollHeight - scrollTop - clientHeight < AT_END_PIXELS)
        follows = sequence.cluster.playhead.isLive;
      // Following scrolls too, but has already drawn.
      if (scrollTop !== drawnTop) drawSoon();
    }}
  >
    <div class="sheet">
      <canvas
        bind:this={canvas}
        {@attach onScreen.attach}
        style:width="{width}px"
        style:height="{height}px"
        aria-hidden="true"
      ></canvas>
    </div>
    {#if sequence.rows.length === 0}
      <p class="muted none">
        {sequence.keptCount === 0
          ? 'Nothing has been said yet.'
          : 'Nothing that is kept passes these filters.'}
      </p>
    {/if}
    <div class="all" style:height="{totalHeight}px"></div>
    <div
      id="sequence-chosen"
      class="visually-hidden"
      role="option"
      aria-selected={sequence.chosen !== null}
      aria-setsize={Math.max(1, sequence.rows.length)}
      aria-posinset={Math.max(1, sequence.chosenAt + 1)}
    >
      {sequence.chosen === null ? 'Nothing is chosen yet.' : rowText(sequence.chosen)}
    </div>
  </div>
  <span bind:this={probe} hidden></span>
</div>

<style>
  .picture {
    display: flex;
    /* Moves the content below instead of covering it. */
    flex: 1 0 9rem;
    flex-direction: column;
    min-width: 0;
    /* Keeps the list from growing with its content. */
    min-height: 9rem;
  }

  .heads {
    position: relative;
    height: 1.75rem;
    font-weight: 650;
  }

  .heads span {
    position: absolute;
    transform: translateX(-50%);
    white-space: nowrap;
  }

  .scroller {
    position: relative;
    flex: 1;
    min-height: 6rem;
    max-height: 100svh;
    overflow: auto;
    border: 1px solid var(--border);
    border-radius: var(--radius);
    background: var(--bg);
  }

  .none {
    padding: var(--space-4);
  }

  .sheet {
    position: sticky;
    top: 0;
    height: 0;
  }

  canvas {
    display: block;
  }
</style>
