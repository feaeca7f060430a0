<!--
  Text that is truncated to one line until the user expands it. Screen readers always get all of it.
-->
<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import ChevronUp from '@lucide/svelte/icons/chevron-up';
  import { type Snippet, tick } from 'svelte';
  import IconButton from './IconButton.svelte';

  interface Props {
    isOpen?: boolean;
    children: Snippet;
  }

  let { isOpen = $bindable(false), children }: Props = $props();

  let line: HTMLElement;
  let isCut = $state(false);

  function watchOverflow(text: HTMLElement): () => void {
    // After a change of the text, it is observed anew. That measures it after the next layout,
    // without forcing one. `isCut` is set a frame later, because showing the button changes the
    // observed width.
    const sizes = new ResizeObserver(() => {
      const overflows = text.scrollWidth > line.clientWidth;
      requestAnimationFrame(() => (isCut = overflows));
    });
    const changes = new MutationObserver(() => {
      sizes.unobserve(text);
      sizes.observe(text);
    });
    sizes.observe(text);
    changes.observe(text, {
      subtree: true,
      childList: true,
      characterData: true,
      attributes: true,
    });
    return () => {
      sizes.disconnect();
      changes.disconnect();
    };
  }

  async function toggle(): Promise<void> {
    // Keep the button until the collapsed text has been measured again. If it disappeared
    // meanwhile, it would lose the focus.
    isCut = true;
    isOpen = !isOpen;
    await tick();
    line.scrollIntoView({ block: 'nearest' });
  }
</script>

<div class="line" bind:this={line}>
  <div
    class={['grow', { truncate: !isOpen }]}
    onfocusin={({ currentTarget }) =>
      (isOpen ||= isCut && currentTarget.matches(':has(:focus-visible)'))
    }
    {@attach watchOverflow}
  >
    {@render children()}
  </div>
  {#if isCut || isOpen}
    <IconButton
      class="ghost small"
      icon={isOpen ? ChevronUp : ChevronDown}
      label="Full text"
      aria-expanded={isOpen}
      onclick={toggle}
    />
  {/if}
</div>

<style>
  .line {
    display: flex;
    flex: 1;
    align-items: start;
    min-width: 0;
    min-height: 1.625rem;
  }

  .grow {
    align-self: center;
  }
</style>
