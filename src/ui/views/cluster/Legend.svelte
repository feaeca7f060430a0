<!-- The button that opens the diagram's legend. -->
<script lang="ts">
  import CircleHelp from '@lucide/svelte/icons/circle-question-mark';
  import type { ComponentProps } from 'svelte';
  import IconButton from '../../base/design/IconButton.svelte';
  import Lazy from '../../base/design/Lazy.svelte';
  import Popover from '../../base/design/Popover.svelte';
  import type LegendText from './LegendText.svelte';

  const legend: ComponentProps<typeof LegendText> = $props();
</script>

<Popover label="Legend" side="top" align="end" width="19rem" testid="legend">
  {#snippet trigger(props)}
    <IconButton {...props} icon={CircleHelp} label="Legend" class="ghost small" />
  {/snippet}
  <Lazy name="the legend" load={() => import('./LegendText.svelte')}>
    {#snippet pending()}<p class="muted small" role="status">Loading…</p>{/snippet}
    {#snippet children({ default: Text })}<Text {...legend} />{/snippet}
  </Lazy>
</Popover>
