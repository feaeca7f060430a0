<!--
  A button that shows or hides a part of the Invite dialog. Programs written for 1.4.0 click the controls inside without
  opening it, which `<details>` would prevent. So the content keeps its layout, and scrolling it into view opens it.
-->
<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import type { Snippet } from 'svelte';

  interface Props {
    label: string;
    children: Snippet;
  }

  const { label, children }: Props = $props();
  const uid = $props.id();

  let isOpen = $state(false);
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
    class="ghost"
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
