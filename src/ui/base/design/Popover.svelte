<!-- Content that floats beside the button that opens it, or beside `anchor`. Esc or a click outside closes it. -->
<script lang="ts">
  import { Popover } from 'bits-ui';
  import type { Snippet } from 'svelte';

  interface Props {
    /** The popover's name for screen readers. */
    label: string;
    isOpen?: boolean;
    /** Renders the button. Spread `props` on it. */
    trigger?: Snippet<[props: Record<string, unknown>]>;
    anchor?: HTMLElement | null;
    side?: 'top' | 'right' | 'bottom' | 'left';
    align?: 'start' | 'center' | 'end';
    /** A CSS length. */
    width?: string;
    testid?: string;
    children: Snippet;
  }

  let {
    label,
    isOpen = $bindable(false),
    trigger,
    anchor = null,
    side = 'bottom',
    align = 'center',
    width = '22rem',
    testid,
    children,
  }: Props = $props();

  /** Even closed content takes milliseconds to create. */
  let wasOpened = $state(false);
  $effect.pre(() => {
    if (isOpen) wasOpened = true;
  });
</script>

<Popover.Root bind:open={isOpen}>
  {#if trigger !== undefined}
    <Popover.Trigger>
      {#snippet child({ props })}{@render trigger(props)}{/snippet}
    </Popover.Trigger>
  {/if}<!-- No white space here, because the trigger may be inside a sentence. -->{#if wasOpened}
    <Popover.Portal>
      <Popover.Content
        class="floating padded stack"
        style="width: {width}"
        role="dialog"
        aria-label={label}
        data-testid={testid}
        customAnchor={anchor}
        {side}
        {align}
        sideOffset={6}
        collisionPadding={8}
      >
        {@render children()}
      </Popover.Content>
    </Popover.Portal>
  {/if}
</Popover.Root>
