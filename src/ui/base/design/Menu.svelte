<!-- A button that opens a menu. By default it shows three dots. -->
<script lang="ts">
  import Ellipsis from '@lucide/svelte/icons/ellipsis';
  import type { Snippet } from 'svelte';
  import type { HTMLButtonAttributes } from 'svelte/elements';
  import Lazy from './Lazy.svelte';
  import type { MenuItem } from './menuItems.ts';

  interface Props extends Pick<HTMLButtonAttributes, 'class' | 'style'> {
    /** The button's name. Leave it out if `children` has text. */
    label?: string;
    /** Read only while the menu is open. */
    items: readonly MenuItem[];
    isOpen?: boolean;
    align?: 'start' | 'center' | 'end';
    /** A long menu opens beside its button, where it has the whole height of the window. */
    side?: 'bottom' | 'right';
    testid?: string;
    /** The button's content. */
    children?: Snippet;
  }

  let {
    label,
    items,
    isOpen = $bindable(false),
    align = 'end',
    side = 'bottom',
    testid,
    children,
    class: variant = 'ghost square',
    style,
  }: Props = $props();

  let button: HTMLElement | undefined = $state();

  function openOnArrow(event: KeyboardEvent): void {
    if (event.key !== 'ArrowDown') return;
    event.preventDefault();
    isOpen = true;
  }
</script>

<button
  bind:this={button}
  type="button"
  class={variant}
  {style}
  title={label}
  aria-label={label}
  aria-haspopup="menu"
  aria-expanded={isOpen}
  data-testid={testid}
  onclick={() => (isOpen = !isOpen)}
  onkeydown={openOnArrow}
>
  {#if children === undefined}<Ellipsis />{:else}{@render children()}{/if}
</button>
<Lazy
  name="the menu"
  load={() => import('./OpenedMenu.svelte')}
  isWanted={isOpen}
  oncancel={() => (isOpen = false)}
>
  {#snippet children({ default: OpenedMenu })}
    {#if button}
      <OpenedMenu bind:isOpen {button} {label} {items} {align} {side} />
    {/if}
  {/snippet}
</Lazy>
