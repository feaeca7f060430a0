<!-- Two panes with a draggable divider: by default side by side, or one above the other on a narrow screen. -->
<script lang="ts">
  import { Pane, PaneGroup, PaneResizer } from 'paneforge';
  import { type Snippet, untrack } from 'svelte';
  import { pageSize } from '../util/pageSize.svelte.ts';

  interface Props {
    first: Snippet;
    second: Snippet;
    /** The first pane's share, until the user moves the divider. */
    firstPercent: number;
    direction?: 'horizontal' | 'vertical';
    /** The divider's name for screen readers. */
    label?: string;
    /**
     * Gives the first pane the height of its content, and lets the view scroll to the second pane,
     * which is `--second-height` high. There is no divider then.
     */
    isScrolling?: boolean;
  }

  const {
    first,
    second,
    firstPercent,
    direction,
    label = 'Resize the panels',
    isScrolling = false,
  }: Props = $props();

  const STACKED_PERCENT = 52;
  const MIN_PERCENT = 20;

  let firstPane: Pane | undefined = $state();
  let applied: { readonly size: number; readonly axis: Props['direction'] } | undefined;
  const isStacked = $derived(direction === undefined && pageSize.isNarrow);
  const percent = $derived(isStacked ? STACKED_PERCENT : firstPercent);
  const axis = $derived(direction ?? (isStacked ? 'vertical' : 'horizontal'));
  let currentPercent = $state(untrack(() => percent));

  /** The first pane's share. Reactive. */
  export function getPercent(): number {
    return currentPercent;
  }

  /** Moves the divider, as the user would. */
  export function resize(size: number): void {
    firstPane?.resize(size);
  }

  // Applies the size again after a change of direction. `{#key}` would do that too, but turning a
  // phone would then discard the panes' state.
  $effect(() => {
    const [size, pane] = [percent, firstPane];
    const isTurned = applied?.axis !== axis;
    const frame = requestAnimationFrame(() => {
      if (!pane || (!isTurned && pane.getSize() !== applied?.size)) return;
      pane.resize(size);
      applied = { size: pane.getSize(), axis };
    });
    return () => cancelAnimationFrame(frame);
  });
</script>

<PaneGroup class={['split', { scrolling: isScrolling }]} direction={axis}>
  <Pane
    bind:this={firstPane}
    defaultSize={untrack(() => percent)}
    minSize={MIN_PERCENT}
    onResize={(size) => (currentPercent = size)}
  >
    {@render first()}
  </Pane>
  <PaneResizer aria-label={label} />
  <Pane minSize={MIN_PERCENT}>{@render second()}</Pane>
</PaneGroup>

<style>
  :global {
    .split {
      flex: 1;
      min-height: 0;

      > [data-pane] {
        display: grid;
        grid-template: minmax(0, 1fr) / minmax(0, 1fr);
      }

      /* PaneForge sets these properties inline. */
      &.scrolling {
        flex-direction: column !important;
        overflow: hidden auto !important;

        > :first-child {
          flex: none !important;
        }

        > [data-pane-resizer] {
          display: none;
        }

        > :last-child {
          flex: 1 0 min(100%, var(--second-height)) !important;
        }
      }

      > [data-pane-resizer] {
        display: grid;
        flex: 0 0 var(--space-3);
        place-content: center;
        outline: none;

        &::after {
          content: '';
          width: 0.25rem;
          height: 2.25rem;
          border-radius: 0.125rem;
        }

        &[data-direction='vertical']::after {
          width: 2.25rem;
          height: 0.25rem;
          background: var(--wire);
        }

        &:is(:hover, [data-active])::after {
          background: var(--accent);
        }
      }
    }
  }
</style>
