<!-- Two panes with a draggable divider: side by side, or one above the other on a narrow screen. -->
<script lang="ts">
  import { Pane, PaneGroup, PaneResizer } from 'paneforge';
  import type { Snippet } from 'svelte';
  import { pageSize } from '../util/pageSize.svelte.ts';

  interface Props {
    first: Snippet;
    second: Snippet;
    /** The first pane's initial share of the width. */
    firstPercent: number;
  }

  const { first, second, firstPercent }: Props = $props();

  const STACKED_PERCENT = 52;
  const MIN_PERCENT = 20;

  let firstPane: Pane | undefined = $state();
  const percent = $derived(pageSize.isNarrow ? STACKED_PERCENT : firstPercent);

  // Not `{#key}`: turning a phone must not discard what the panes hold.
  $effect(() => {
    const size = percent;
    const pane = firstPane;
    const frame = requestAnimationFrame(() => pane?.resize(size));
    return () => cancelAnimationFrame(frame);
  });
</script>

<PaneGroup class="split" direction={pageSize.isNarrow ? 'vertical' : 'horizontal'}>
  <Pane bind:this={firstPane} defaultSize={percent} minSize={MIN_PERCENT}>{@render first()}</Pane>
  <PaneResizer aria-label="Resize the panels" />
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
