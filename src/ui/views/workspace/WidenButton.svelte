<!-- Moves the divider so that the side panel gets most of the width, and moves it back. -->
<script module lang="ts">
  /** The cluster's initial share of the width. */
  export const CLUSTER_PERCENT = 65;

  export const isWidened = (split: SplitView | undefined): boolean =>
    (split?.getPercent() ?? CLUSTER_PERCENT) <= 50;
</script>

<script lang="ts">
  import ArrowLeftToLine from '@lucide/svelte/icons/arrow-left-to-line';
  import ArrowRightToLine from '@lucide/svelte/icons/arrow-right-to-line';
  import IconButton from '../../base/design/IconButton.svelte';
  import type SplitView from '../../base/design/SplitView.svelte';

  const { split, widthRem }: { split: SplitView; widthRem: number } = $props();

  /** The cluster keeps at least the width that it has on a phone. */
  const MIN_CLUSTER_REM = 23;

  let previousPercent = CLUSTER_PERCENT;
  const isWide = $derived(isWidened(split));

  function toggle(): void {
    if (isWide) return split.resize(previousPercent);
    previousPercent = split.getPercent();
    split.resize(Math.max(100 - CLUSTER_PERCENT, (100 * MIN_CLUSTER_REM) / widthRem));
  }
</script>

<IconButton
  class="ghost small"
  icon={isWide ? ArrowRightToLine : ArrowLeftToLine}
  label={isWide ? 'Narrow the panel' : 'Widen the panel'}
  onclick={toggle}
  data-testid="widen-panel"
/>
