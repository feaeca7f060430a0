<!-- A short message in a tinted box, with optional actions. -->
<script lang="ts">
  import CircleAlert from '@lucide/svelte/icons/circle-alert';
  import Info from '@lucide/svelte/icons/info';
  import X from '@lucide/svelte/icons/x';
  import type { Snippet } from 'svelte';
  import type { HTMLAttributes } from 'svelte/elements';
  import IconButton from './IconButton.svelte';

  interface Props extends HTMLAttributes<HTMLDivElement> {
    /** `danger` is only for a fault, an error or a loss. */
    tone?: 'info' | 'danger';
    /** Adds a button that dismisses the notice. */
    ondismiss?: (() => void) | undefined;
    actions?: Snippet | undefined;
    children: Snippet;
  }

  const { tone = 'info', ondismiss, actions, children, ...rest }: Props = $props();
</script>

<div role={tone === 'danger' ? 'alert' : 'status'} {...rest} class={['notice', tone]}>
  {#if tone === 'danger'}<CircleAlert />{:else}<Info />{/if}
  <div class="row grow">
    <div class="text">{@render children()}</div>
    {@render actions?.()}
  </div>
  {#if ondismiss !== undefined}
    <IconButton class="ghost small" icon={X} label="Dismiss" onclick={ondismiss} />
  {/if}
</div>

<style>
  .notice {
    display: flex;
    flex: none;
    gap: var(--space-2);
    align-items: center;
    padding: var(--space-2) var(--space-3);
    border-radius: 0.625rem;
    background: var(--accent-soft);
    font-size: var(--text-sm);
  }

  .notice > :global(svg) {
    color: var(--accent);
  }

  .danger {
    background: var(--danger-soft);
  }

  .danger > :global(svg) {
    color: var(--danger);
  }

  .text {
    flex: 1 1 12rem;
    min-width: 0;
    overflow-wrap: anywhere;
  }
</style>
