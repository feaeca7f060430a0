<!-- The watches set in this tab: the fired ones, newest first, and the pending ones. Takes no space without any. -->
<script lang="ts">
  import BellRing from '@lucide/svelte/icons/bell-ring';
  import Eye from '@lucide/svelte/icons/eye';
  import X from '@lucide/svelte/icons/x';
  import { pathText } from '../../../../events/narration/index.ts';
  import IconButton from '../../../base/design/IconButton.svelte';
  import { timeOfDay } from '../../../base/util/timeText.ts';
  import type { OneShotWatches } from '../state/oneShotWatches.svelte.ts';
  import StatusItem from './StatusItem.svelte';

  interface Props {
    watches: OneShotWatches;
    /** Shows several rows. Otherwise it scrolls within one. */
    isOpen: boolean;
    onchoose: (path: string) => void;
  }

  const { watches, isOpen, onchoose }: Props = $props();

  const hasPast = $derived(watches.fired.length > 0 || watches.lostCount > 0);

  function showNewest(lines: HTMLElement): void {
    if (watches.fired.length > 0) lines.scrollTop = 0;
  }
</script>

{#snippet link(path: string)}
  <button class="link mono truncate" translate="no" onclick={() => onchoose(path)}>
    {pathText(path)}
  </button>
{/snippet}

{#if watches.lostCount > 0}
  <StatusItem data-testid="ended-watches">
    {watches.lostCount === 1
      ? 'A watch was lost when its session ended. Set it again if you need it.'
      : `${watches.lostCount} watches were lost when their session ended. Set them again if you need them.`}
  </StatusItem>
{/if}
<div class={['watches', { isOpen }]}>
  <div class="lines grow" {@attach showNewest}>
    <div role="log" aria-label="Fired watches" data-testid="fired-watches">
      {#each watches.fired as { key, type, path, wallTimeMs } (key)}
        <p>
          <span class="bell flash"><BellRing /></span>
          <strong class="truncate" translate="no">{type}</strong>
          {@render link(path)}
          <time class="mono muted">{timeOfDay(wallTimeMs)}</time>
        </p>
      {/each}
    </div>
    <div data-testid="armed-watches">
      {#each watches.pending as watch (watch)}
        <p>
          <Eye />
          <span class="muted">{watch.kind === 'data' ? 'Data watch' : 'Child watch'}</span>
          {@render link(watch.path)}
        </p>
      {/each}
    </div>
  </div>
  {#if hasPast}
    <IconButton
      class="ghost small"
      icon={X}
      label="Clear fired watches"
      onclick={() => watches.clearPast()}
    />
  {/if}
</div>

<style>
  .watches {
    display: flex;
    align-items: end;
  }

  .watches:has(p) {
    flex: 1 1 8rem;
    min-width: 0;
  }

  .watches:not(.isOpen) {
    max-width: 28rem;
    margin-left: auto;
  }

  .lines {
    max-height: 1.625rem;
    overflow: hidden auto;
    overflow-anchor: none;
    container-type: inline-size;
    scrollbar-width: none;
  }

  .isOpen .lines {
    max-height: 6.5rem;
    scrollbar-width: thin;
  }

  span {
    flex: none;
  }

  /* The margin leaves room for the flash. */
  .bell {
    display: flex;
    margin-left: 0.1875rem;
    border-radius: 50%;
  }

  .link {
    flex: 1 1 0;
    min-width: 1.5rem;
    min-height: 1.5rem;
    outline-offset: -2px;
  }

  @container (width < 18rem) {
    .watches:not(.isOpen) time {
      display: none;
    }
  }
</style>
