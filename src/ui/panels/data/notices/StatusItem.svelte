<!-- One notice in the `StatusLine`. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { HTMLAttributes } from 'svelte/elements';
  import { CONFIRMATION_MS } from './confirmationTime.ts';

  interface Props extends HTMLAttributes<HTMLElement> {
    /**
     * If set, the notice is a confirmation, which disappears by itself unless the user is about to
     * use it.
     */
    onexpire?: (() => void) | undefined;
    action?: Snippet;
    children: Snippet;
  }

  const { onexpire, action, children, ...rest }: Props = $props();

  let element: HTMLElement;
  /** Not `:hover`, which stays after a touch. */
  let isPointedAt = false;

  $effect(() => {
    if (onexpire === undefined) return;
    const timer = setInterval(() => {
      if (!isPointedAt && !element.matches(':focus-within')) onexpire();
    }, CONFIRMATION_MS);
    return () => clearInterval(timer);
  });
</script>

<p
  bind:this={element}
  role="status"
  onpointermove={() => (isPointedAt = true)}
  onpointerleave={() => (isPointedAt = false)}
  {...rest}
>
  <span class="truncate">{@render children()}</span>
  {@render action?.()}
</p>

<style>
  /* Equal shares, so that a long notice does not crowd out a short one. */
  p {
    flex: 1 1 4rem;
    min-width: 0;
    max-width: max-content;
  }

  p > :global(button) {
    flex: none;
  }
</style>
