<!-- A short message in a tinted box, with optional actions. -->
<script module lang="ts">
  /** The key of the context that `NoticeLines` sets. */
  export const ONE_LINE = Symbol('one line');
</script>

<script lang="ts">
  import CircleAlert from '@lucide/svelte/icons/circle-alert';
  import Info from '@lucide/svelte/icons/info';
  import X from '@lucide/svelte/icons/x';
  import { hasContext, type Snippet } from 'svelte';
  import type { HTMLAttributes } from 'svelte/elements';
  import IconButton from './IconButton.svelte';
  import OneLine from './OneLine.svelte';

  interface Props extends HTMLAttributes<HTMLDivElement> {
    /** `danger` is only for a fault, an error or a loss. */
    tone?: 'info' | 'danger';
    /** Adds a button that dismisses the notice. */
    ondismiss?: (() => void) | undefined;
    actions?: Snippet | undefined;
    /**
     * Inside `NoticeLines`, a notice is collapsed to one line. Set this to expand it, for text that
     * must be read, such as a question or an error.
     */
    isOpen?: boolean;
    children: Snippet;
  }

  const { tone = 'info', ondismiss, actions, isOpen = false, children, ...rest }: Props = $props();

  const isLine = hasContext(ONE_LINE);
</script>

<div
  role={tone === 'danger' ? 'alert' : 'status'}
  {...rest}
  class={['notice', tone, { line: isLine }]}
>
  {#if tone === 'danger'}<CircleAlert />{:else}<Info />{/if}
  <div class="row grow">
    <div class="text">
      {#if isLine}<OneLine {isOpen}>{@render children()}</OneLine>{:else}{@render children()}{/if}
    </div>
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

  .line {
    padding: 0.1875rem var(--space-2) 0.1875rem 0.625rem;
  }

  .line .row {
    row-gap: 0;
  }
</style>
