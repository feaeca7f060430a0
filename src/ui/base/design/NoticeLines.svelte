<!--
  The place for notices below a diagram. Each `Notice` in it is collapsed to one line, which the
  user can expand.
-->
<script lang="ts">
  import { setContext, type Snippet } from 'svelte';
  import { ONE_LINE } from './Notice.svelte';

  const { children }: { children: Snippet } = $props();

  setContext(ONE_LINE, true);
</script>

<div data-testid="notices">{@render children()}</div>

<style>
  div {
    display: flex;
    flex: none;
    flex-direction: column;
    padding-inline: var(--space-3);
  }

  div > :global(*) {
    margin-bottom: 0.375rem;
  }
</style>
