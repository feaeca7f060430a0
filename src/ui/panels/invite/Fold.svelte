<!--
  A button that shows or hides a part of the Invite dialog. Programs written for 1.4.0 click the controls inside without
  opening it, which `<details>` would prevent. So the content keeps its layout, and scrolling it into view opens it.
-->
<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import type { Snippet } from 'svelte';
  import type { HTMLButtonAttributes } from 'svelte/elements';

  interface Props extends HTMLButtonAttributes {
    label: string;
    /** Draws the button like a `<select>`. */
    isField?: boolean;
    isOpen?: boolean;
    children: Snippet;
  }

  let {
    label,
    isField = false,
    isOpen = $bindable(false),
    children,
    ...attributes
  }: Props = $props();
  const uid = $props.id();

  /** Closed content is inert only while Tab is held down, because Playwright does not scroll to an inert element. */
  let isTabDown = $state(false);
</script>

<svelte:window
  onkeydowncapture={({ key }) => (isTabDown = key === 'Tab')}
  onkeyupcapture={() => (isTabDown = false)}
  onblur={() => (isTabDown = false)}
/>

<div>
  <button
    {...attributes}
    class={isField ? 'wide' : 'ghost'}
    aria-expanded={isOpen}
    aria-controls={uid}
    onclick={() => (isOpen = !isOpen)}
  >
    {label}
    <ChevronDown />
  </button>
  <div
    id={uid}
    class={{ closed: !isOpen }}
    aria-hidden={!isOpen}
    inert={!isOpen && isTabDown}
    onscroll={({ currentTarget }) => (isOpen ||= currentTarget.scrollTop > 0)}
  >
    {@render children()}
  </div>
</div>

<style>
  .wide {
    justify-content: space-between;
    width: 100%;
  }

  .ghost {
    margin-left: calc(-1 * var(--space-2));
    padding-inline: var(--space-2);
  }

  [aria-expanded='true'] > :global(svg) {
    rotate: 180deg;
  }

  .closed {
    height: 0;
    overflow: hidden;
    opacity: 0;
  }

  button + div > :global(:first-child) {
    padding-top: var(--space-2);
  }
</style>
