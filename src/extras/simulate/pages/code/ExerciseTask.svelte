<!-- What an exercise asks for, with links to the API that it needs. -->
<script lang="ts">
  import { docsUrl } from '../../../../ui/base/util/pageUrl.ts';
  import InlineCode from './InlineCode.svelte';

  const { task }: { task: string } = $props();
</script>

<p data-testid="task">
  <InlineCode text={task} />
  <span>
    <a href={docsUrl('api#the-client')} target="_blank">Client API</a> ·
    <a href={docsUrl('recipes')} target="_blank">Recipes</a>
  </span>
</p>

<style>
  p {
    flex: none;
    padding: var(--space-2) 1.125rem;
    border-bottom: 1px solid var(--border);
    font-size: var(--text-sm);
  }

  span {
    white-space: nowrap;
  }
</style>
