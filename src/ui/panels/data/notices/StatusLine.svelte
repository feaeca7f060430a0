<!--
  The line that the tree's notices share. The user can expand it to read each notice in full. It
  takes no space while there are no notices.
-->
<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import ChevronUp from '@lucide/svelte/icons/chevron-up';
  import type { Snippet } from 'svelte';
  import IconButton from '../../../base/design/IconButton.svelte';

  /** Each notice is a paragraph. */
  const { children }: { children: Snippet<[isOpen: boolean]> } = $props();

  let isOpen = $state(false);
</script>

<div class={['line small', { isOpen }]} data-testid="tree-notices">
  <div class="items grow">{@render children(isOpen)}</div>
  <IconButton
    class="ghost small"
    icon={isOpen ? ChevronDown : ChevronUp}
    label="Notices in full"
    aria-expanded={isOpen}
    onclick={() => (isOpen = !isOpen)}
  />
</div>

<style>
  .line {
    display: flex;
    flex: none;
    align-items: end;
  }

  .line:has(:global(p)) {
    padding: 0.125rem var(--space-2) 0.125rem 0.875rem;
    background: var(--bg);
    box-shadow: inset 0 1px var(--border);
  }

  .line:not(:has(:global(p))) > :global(button) {
    display: none;
  }

  .items {
    display: flex;
    column-gap: var(--space-3);
  }

  .items :global(p) {
    display: flex;
    gap: 0.375rem;
    align-items: center;
    min-height: 1.625rem;
  }

  .isOpen .items {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
  }

  .isOpen :global(.truncate) {
    white-space: normal;
    overflow-wrap: anywhere;
  }
</style>
