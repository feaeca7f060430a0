<!-- The watches set in this tab: the fired ones, newest first, and the pending ones. Takes no space without any. -->
<script lang="ts">
  import BellRing from '@lucide/svelte/icons/bell-ring';
  import Eye from '@lucide/svelte/icons/eye';
  import X from '@lucide/svelte/icons/x';
  import { pathText } from '../../../../events/text/pathText.ts';
  import IconButton from '../../../base/design/IconButton.svelte';
  import { timeOfDay } from '../../../base/util/timeText.ts';
  import type { OneShotWatches } from '../state/oneShotWatches.svelte.ts';

  interface Props {
    watches: OneShotWatches;
    onchoose: (path: string) => void;
  }

  const { watches, onchoose }: Props = $props();

  const hasPast = $derived(watches.fired.length > 0 || watches.lostCount > 0);
</script>

{#snippet link(path: string)}
  <button class="link mono truncate" translate="no" onclick={() => onchoose(path)}>
    {pathText(path)}
  </button>
{/snippet}

<div class={['watches small', { hasAny: hasPast || watches.pending.length > 0 }]}>
  <div class="lines grow">
    {#if watches.lostCount > 0}
      <p role="status" data-testid="ended-watches">
        {watches.lostCount === 1
          ? 'A watch was lost when its session ended. Set it again if you need it.'
          : `${watches.lostCount} watches were lost when their session ended. Set them again if you need them.`}
      </p>
    {/if}
    <div data-testid="armed-watches">
      {#each watches.pending as watch (watch)}
        <p>
          <Eye />
          <span class="muted">{watch.kind === 'data' ? 'Data watch' : 'Child watch'}</span>
          {@render link(watch.path)}
        </p>
      {/each}
    </div>
    <div role="log" aria-label="Fired watches" data-testid="fired-watches">
      {#each watches.fired as { key, type, path, wallTimeMs } (key)}
        <p class="flash">
          <BellRing />
          <strong translate="no">{type}</strong>
          {@render link(path)}
          <time class="mono muted">{timeOfDay(wallTimeMs)}</time>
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
    align-items: start;
  }

  .hasAny {
    padding: var(--space-1) var(--space-3) var(--space-1) var(--space-1);
    border-top: 1px solid var(--border);
  }

  .lines {
    max-height: 5rem;
    padding-inline: var(--space-1);
    overflow-y: auto;
  }

  p {
    display: flex;
    gap: var(--space-2);
    align-items: center;
    min-height: 1.625rem;
    padding-inline: 0.375rem;
    border-radius: var(--radius);
  }

  span {
    flex: none;
  }

  time {
    margin-inline-start: auto;
  }
</style>
