<!-- A short explanation that appears while its trigger has the pointer or the keyboard focus. -->
<script lang="ts">
  import { Tooltip } from 'bits-ui';
  import type { Snippet } from 'svelte';

  interface Props {
    text: string;
    /** Renders the trigger. Spread `props` on it. */
    children: Snippet<[props: Record<string, unknown>]>;
  }

  const { text, children }: Props = $props();
</script>

<Tooltip.Provider delayDuration={250} disableCloseOnTriggerClick>
  <Tooltip.Root>
    <Tooltip.Trigger>
      {#snippet child({ props })}{@render children(props)}{/snippet}
    </Tooltip.Trigger><Tooltip.Portal>
      <Tooltip.Content class="tooltip" role="tooltip" sideOffset={6} collisionPadding={8}>
        {text}
      </Tooltip.Content>
    </Tooltip.Portal>
  </Tooltip.Root>
</Tooltip.Provider>

<style>
  :global(.tooltip) {
    z-index: 70;
    max-width: 18rem;
    padding: 0.375rem 0.625rem;
    border-radius: var(--radius);
    background: var(--text);
    color: var(--surface);
    font-size: var(--text-sm);
  }
</style>
