<!-- The button that starts a server, or the link that opens a tab for it. -->
<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import type { SeatAction } from './types.ts';

  interface Props {
    sid: number;
    action: SeatAction;
    class?: 'wide' | 'small' | 'link';
  }

  const { sid, action, class: variant }: Props = $props();

  const title = $derived(`Server ${sid}`);
  const isLink = $derived(variant === 'link');
  const isPrimary = $derived(action.isPrimary === true && !isLink);
  const classes = $derived([
    'seat',
    { primary: isPrimary, full: variant === 'wide', small: variant === 'small', link: isLink },
  ]);
</script>

{#snippet content()}
  {#if isPrimary && variant === 'wide'}<Plus />{/if}{action.label}
{/snippet}

{#if 'href' in action}
  <a
    class={[classes, { button: !isLink }]}
    href={action.href}
    {title}
    target="_blank"
    rel="noopener"
    draggable="false"
    data-testid={action.testid}
  >
    {@render content()}
  </a>
{:else}
  <button
    class={classes}
    {title}
    data-single-click
    onclick={action.onselect}
    data-testid={action.testid}
  >
    {@render content()}
  </button>
{/if}

<style>
  /* Above the card's own click target. */
  .seat {
    position: relative;
    flex: none;
    white-space: nowrap;
  }

  .seat.full {
    gap: 0.25rem;
    padding: 0;
  }

  .seat.small {
    padding: 0 var(--space-2);
  }

  .link {
    font-weight: 600;
    text-decoration: none;
  }
</style>
