<!-- One event in the Events tab: its time and sentence, which expand to its evidence. -->
<script lang="ts">
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import type { HTMLAttributes } from 'svelte/elements';
  import type { Explanation } from '../../events/reasons.ts';
  import Evidence from './Evidence.svelte';

  interface Props extends Pick<HTMLAttributes<HTMLElement>, 'tabindex' | 'onkeydown' | 'onfocus'> {
    reason: Explanation;
    time: string;
    /** Shows the moment of this event. */
    onjump: () => void;
  }

  const { reason, time, onjump, ...summaryProps }: Props = $props();

  let isOpen = $state(false);
  let item: HTMLElement;

  $effect(() => {
    if (isOpen) item.scrollIntoView({ block: 'nearest' });
  });
</script>

<li bind:this={item}>
  <details bind:open={isOpen} data-testid="reason">
    <summary class={['pick', reason.weight]} {...summaryProps}>
      <time class="muted" translate="no">{time}</time>
      <span>{reason.sentence}</span>
      <ChevronRight />
    </summary>
    {#if isOpen}
      <div class="body">
        <Evidence {reason} />
        <button class="link" onclick={onjump}>Show this moment</button>
      </div>
    {/if}
  </details>
</li>

<style>
  li {
    --time-width: 5.25rem;

    font-size: var(--text-sm);
  }

  summary {
    display: grid;
    grid-template-columns: var(--time-width) minmax(0, 1fr) auto;
    gap: var(--space-2);
    align-items: baseline;
    padding: 0.3125rem var(--space-2);
    font-weight: 400;
    overflow-wrap: anywhere;
    text-wrap: pretty;
    outline-offset: -2px;
  }

  summary::-webkit-details-marker {
    display: none;
  }

  .turn span {
    font-weight: 550;
  }

  .detail {
    color: var(--text-muted);
  }

  time {
    font-size: var(--text-xs);
    font-variant-numeric: tabular-nums;
  }

  summary > :global(svg) {
    align-self: start;
    margin-top: 0.15em;
    color: var(--wire);
    transition: rotate 0.15s;
  }

  [open] > summary > :global(svg) {
    rotate: 90deg;
  }

  .body {
    display: grid;
    gap: var(--space-2);
    padding: var(--space-1) var(--space-2) var(--space-3);
  }

  button {
    justify-self: start;
  }
</style>
