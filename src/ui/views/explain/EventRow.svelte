<!-- One row of the Events tab: its time and sentence, which expand to its evidence. -->
<script lang="ts">
  import { type Snippet, untrack } from 'svelte';
  import type { HTMLAttributes } from 'svelte/elements';
  import { type Explanation, readDeparture } from '../../../events/model/index.ts';
  import Evidence from './Evidence.svelte';

  interface Props extends Pick<HTMLAttributes<HTMLElement>, 'tabindex' | 'onkeydown' | 'onfocus'> {
    reason: Explanation | null;
    /** The reason's sentence, with what the list adds to it. */
    text?: string;
    /** Replaces the sentence, in a row that stands for several events. */
    heading?: Snippet;
    actions?: Snippet;
    /** Shown above the evidence. */
    children?: Snippet;
    time: string;
    /** Shows the moment of this event. */
    onjump: () => void;
    onopenchange: (isOpen: boolean) => void;
  }

  const {
    reason,
    text,
    heading,
    actions,
    children,
    time,
    onjump,
    onopenchange,
    ...summaryProps
  }: Props = $props();

  /**
   * Whether the event is a new leader, a departure, a fault or a change of the voters. The servers'
   * reactions to these are not turning points.
   */
  const isTurningPoint = $derived.by(() => {
    if (reason === null) return false;
    const { event } = reason.record;
    if (event.type === 'presence') return readDeparture(event) !== null;
    return reason.weight === 'turn' && !['state', 'serving', 'upToDate'].includes(event.type);
  });

  let isOpen = $state(false);
  let item: HTMLElement;

  $effect(() => {
    if (!isOpen) return;
    item.scrollIntoView({ block: 'nearest' });
    untrack(() => onopenchange(true));
    return () => onopenchange(false);
  });
</script>

<li bind:this={item} class={{ group: heading }}>
  <details bind:open={isOpen} data-testid="reason">
    <summary
      class={['pick', !heading && { turning: isTurningPoint, detail: reason?.weight === 'detail' }]}
      {...summaryProps}
    >
      <time class="muted" translate="no">{time}</time>
      {#if heading}{@render heading()}{:else}<span>{text}</span>{/if}
    </summary>
    {#if isOpen}
      <div class="body">
        {@render children?.()}
        {#if reason !== null}<Evidence {reason} />{/if}
        <button class="link" onclick={onjump}>Show this moment</button>
      </div>
    {/if}
  </details>
  {@render actions?.()}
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

  .group {
    --time-width: 3.25rem;

    position: relative;
  }

  .group:not(:last-child) {
    border-bottom: 1px solid var(--border);
  }

  summary::-webkit-details-marker {
    display: none;
  }

  .turning span {
    font-weight: 650;
  }

  .detail {
    color: var(--text-muted);
  }

  time {
    font-size: var(--text-xs);
    font-variant-numeric: tabular-nums;
  }

  /* A chevron. An icon component would double the cost of a row. */
  summary::after {
    content: '';
    align-self: start;
    width: 0.45em;
    height: 0.45em;
    margin: 0.5em 0.35em 0;
    border: solid var(--wire);
    border-width: 1.5px 1.5px 0 0;
    rotate: 45deg;
    transition: rotate 0.15s;
  }

  [open] > summary::after {
    rotate: 135deg;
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
