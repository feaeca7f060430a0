<!-- A modal dialog. It is open for as long as it is mounted. -->
<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import { Dialog } from 'bits-ui';
  import type { Snippet } from 'svelte';
  import { findFirstTabStop, isDestructive } from '../util/focusSuccessor.ts';
  import IconButton from './IconButton.svelte';

  interface Props {
    title: string;
    /** Called for Esc, the close button and a click outside. */
    onclose: () => void;
    /** Ignores clicks outside, so that a stray click cannot discard input or cancel work. */
    isSticky?: boolean;
    isWide?: boolean;
    /**
     * Keeps the dialog's top in place when its height changes, so that no control moves under the
     * pointer.
     */
    growsDown?: boolean;
    testid?: string;
    children: Snippet;
    /** Buttons, which stay in view while the content scrolls. */
    footer?: Snippet | undefined;
  }

  const {
    title,
    onclose,
    isSticky = false,
    isWide = false,
    growsDown = false,
    testid,
    children,
    footer,
  }: Props = $props();

  let content: HTMLElement | null = $state(null);

  /**
   * Does not focus a destructive button. A second Enter, meant for the button that opened the
   * dialog, would otherwise delete something or inject a fault.
   */
  function onOpenAutoFocus(event: Event): void {
    const first = content === null ? undefined : findFirstTabStop(content);
    if (first === undefined || !isDestructive(first)) return;
    event.preventDefault();
    content?.focus();
  }
</script>

<Dialog.Root bind:open={() => true, onclose}>
  <Dialog.Portal>
    <!--
      Close on `click`. Bits UI would close on `pointerdown`, where the second half of a double
      click cannot be recognized.
    -->
    <Dialog.Overlay onclick={isSticky ? undefined : onclose}>
      {#snippet child({ props })}<div {...props} class="overlay"></div>{/snippet}
    </Dialog.Overlay>
    <Dialog.Content interactOutsideBehavior="ignore" bind:ref={content} {onOpenAutoFocus}>
      {#snippet child({ props })}
        <div {...props} class={['dialog', { isWide, growsDown }]} data-testid={testid}>
          <Dialog.Title level={2} class="title">{title}</Dialog.Title>
          <div class="body stack">{@render children()}</div>
          {#if footer !== undefined}<div class="footer row">{@render footer()}</div>{/if}
          <!-- The close button comes last, so that the focus starts on the content. -->
          <span class="close"><IconButton icon={X} label="Close" onclick={onclose} /></span>
        </div>
      {/snippet}
    </Dialog.Content>
  </Dialog.Portal>
</Dialog.Root>

<style>
  .overlay {
    position: fixed;
    inset: 0;
    z-index: 50;
    background: light-dark(#1a1a1e59, #000000a6);
  }

  .dialog {
    position: fixed;
    inset: 0;
    z-index: 50;
    display: flex;
    flex-direction: column;
    width: min(34rem, 100vw - var(--space-4));
    height: fit-content;
    max-height: calc(100dvh - var(--space-8));
    margin: auto;
    padding-bottom: var(--space-4);
    border: 1px solid var(--border);
    border-radius: 1rem;
    outline: none;
    background: var(--surface);
    box-shadow: var(--shadow-lg);
  }

  .growsDown {
    --top: max(var(--space-4), 50dvh - 22rem);

    max-height: calc(100dvh - var(--top) - var(--space-4));
    margin-top: var(--top);
  }

  .growsDown .body {
    scrollbar-gutter: stable;
  }

  .isWide {
    width: min(52rem, 100vw - var(--space-4));
  }

  .dialog > :global(.title) {
    padding: 1.125rem 3.5rem var(--space-2) 1.25rem;
    font-size: 1.0625rem;
    font-weight: 650;
    overflow-wrap: anywhere;
  }

  .body {
    position: relative;
    padding: var(--space-1) 1.25rem;
    overflow: auto;
  }

  .footer {
    justify-content: end;
    padding: var(--space-3) 1.25rem 0;
  }

  .close {
    position: absolute;
    top: 0.875rem;
    right: var(--space-3);
  }
</style>
