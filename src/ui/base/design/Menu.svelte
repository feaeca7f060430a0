<!-- A button that opens a menu. By default it shows three dots. -->
<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import Ellipsis from '@lucide/svelte/icons/ellipsis';
  import { DropdownMenu } from 'bits-ui';
  import type { Snippet } from 'svelte';
  import { pageSize } from '../util/pageSize.svelte.ts';
  import type { HTMLButtonAttributes } from 'svelte/elements';
  import type { MenuAction, MenuItem, MenuLink, Submenu } from './menuItems.ts';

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

  let wasOpened = $state(false);
  $effect.pre(() => {
    if (isOpen) wasOpened = true;
  });
</script>

{#snippet text({ icon: Glyph, label: name, description }: MenuAction | MenuLink | Submenu)}
  {#if Glyph !== undefined}<Glyph />{/if}
  <span class="grow">
    {name}
    {#if description !== undefined}<small>{description}</small>{/if}
  </span>
{/snippet}

{#snippet entries(list: readonly MenuItem[])}
  {#each list as item, index (index)}
    {#if item === 'separator'}
      <DropdownMenu.Separator />
    {:else if 'heading' in item}
      <DropdownMenu.Group>
        <DropdownMenu.GroupHeading class="heading">{item.heading}</DropdownMenu.GroupHeading>
        {@render entries(item.items)}
      </DropdownMenu.Group>
    {:else}
      {const common = $derived({ disabled: item.isDisabled ?? false, 'data-testid': item.testid })}
      {#if 'items' in item}
        <DropdownMenu.Sub>
          <DropdownMenu.SubTrigger {...common}>
            {@render text(item)}<ChevronRight />
          </DropdownMenu.SubTrigger>
          <DropdownMenu.Portal>
            <!-- A phone has no room beside the menu. -->
            <DropdownMenu.SubContent
              class="floating menu"
              side={pageSize.isNarrow ? 'bottom' : 'right'}
              collisionPadding={8}
            >
              {@render entries(item.items)}
            </DropdownMenu.SubContent>
          </DropdownMenu.Portal>
        </DropdownMenu.Sub>
      {:else if 'href' in item}
        <DropdownMenu.Item {...common}>
          {#snippet child({ props })}
            <a {...props} href={item.href} target={item.target}>{@render text(item)}</a>
          {/snippet}
        </DropdownMenu.Item>
      {:else if item.isChecked === undefined}
        <DropdownMenu.Item {...common} class={{ error: item.isDanger }} onSelect={item.onselect}>
          {@render text(item)}
        </DropdownMenu.Item>
      {:else}
        <DropdownMenu.CheckboxItem
          {...common}
          bind:checked={() => item.isChecked === true, () => item.onselect()}
        >
          {@render text(item)}
          {#if item.isChecked}<Check />{/if}
        </DropdownMenu.CheckboxItem>
      {/if}
    {/if}
  {/each}
{/snippet}

<DropdownMenu.Root bind:open={isOpen}>
  <DropdownMenu.Trigger
    class={variant}
    {style}
    aria-label={label}
    title={label}
    data-testid={testid}
  >
    {#if children === undefined}<Ellipsis />{:else}{@render children()}{/if}
  </DropdownMenu.Trigger>
  <!-- Even closed content takes milliseconds to create. -->
  {#if wasOpened}
    <DropdownMenu.Portal>
      <DropdownMenu.Content
        class="floating menu"
        aria-label={label}
        {align}
        {side}
        sideOffset={4}
        collisionPadding={8}
        preventScroll={false}
      >
        {@render entries(items)}
      </DropdownMenu.Content>
    </DropdownMenu.Portal>
  {/if}
</DropdownMenu.Root>

<style>
  :global {
    .floating.menu {
      min-width: 11rem;
      max-width: min(22rem, 100vw - var(--space-4));
      padding: var(--space-1);

      [role^='menuitem'] {
        display: flex;
        gap: var(--space-2);
        align-items: center;
        min-height: var(--control-height);
        padding: var(--space-1) var(--space-2);
        border-radius: var(--radius);
        outline: none;
        text-decoration: none;
        cursor: pointer;
      }

      a {
        color: inherit;
      }

      [data-highlighted] {
        background: var(--accent-soft);
      }

      [data-disabled] {
        opacity: 0.5;
        cursor: default;
      }

      [data-dropdown-menu-separator] {
        margin: var(--space-1) calc(-1 * var(--space-1));
        border-top: 1px solid var(--border);
      }

      .heading {
        padding: var(--space-1) var(--space-2);
        color: var(--text-muted);
        font-size: var(--text-xs);
        font-weight: 600;
      }
    }
  }

  small {
    display: block;
    color: var(--text-muted);
    font-size: var(--text-xs);
  }
</style>
