<!-- Fills a panel that has nothing to show, and says why. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { pageSize } from '../util/pageSize.svelte.ts';

  interface Props {
    title: string;
    testid?: string;
    children?: Snippet;
    actions?: Snippet;
  }

  const { title, testid, children, actions }: Props = $props();
</script>

<div class={['empty', { narrow: pageSize.isNarrow }]} data-testid={testid}>
  <strong>{title}</strong>
  {#if children !== undefined}<p class="muted">{@render children()}</p>{/if}
  {#if actions !== undefined}<div class="row">{@render actions()}</div>{/if}
</div>

<style>
  .empty {
    display: grid;
    flex: 1;
    gap: var(--space-1);
    place-content: center;
    justify-items: center;
    padding: var(--space-6);
    text-align: center;
  }

  /* On a phone, only the top of a panel is in view. */
  .narrow {
    align-content: start;
    padding-top: var(--space-3);
  }

  strong {
    font-size: 1rem;
  }

  p {
    max-width: 22rem;
    text-wrap: pretty;
  }

  .row {
    justify-content: center;
    margin-top: var(--space-2);
  }
</style>
