<!-- The znodes that match the search, above the tree. -->
<script lang="ts">
  import { pathText } from '../../../../events/narration/index.ts';
  import ErrorText from '../../../base/design/ErrorText.svelte';
  import WorkBar from '../../../base/scheduling/WorkBar.svelte';
  import SignInOffer from '../notices/SignInOffer.svelte';
  import type { TreeState } from '../state/treeState.svelte.ts';
  import type { SearchResult, ZnodeSearch } from './znodeSearch.svelte.ts';

  interface Props {
    tree: TreeState;
    search: ZnodeSearch;
    onchoose: (path: string) => void;
  }

  const { tree, search, onchoose }: Props = $props();

  function summarize({ query, status, matchCount, paths }: SearchResult): string {
    if (status === 'needsEnter') return 'This tree is large. Press Enter to search all of it.';
    if (matchCount === 0) return `No znode matches “${query}”.`;
    if (matchCount === 1) return `1 znode matches “${query}”.`;
    const count = matchCount.toLocaleString('en');
    return matchCount > paths.length
      ? `${count} znodes match “${query}”. These are the first ${paths.length}.`
      : `${count} znodes match “${query}”.`;
  }
</script>

{#if search.result !== null}
  {const { paths, status, unreadableCount, problem } = $derived(search.result)}
  <div class="results small">
    <WorkBar work={search.work} />
    {#if problem !== null}
      <ErrorText>{problem}</ErrorText>
    {:else if status !== 'searching'}
      <p class="muted" role="status" data-testid="search-count">{summarize(search.result)}</p>
    {/if}
    {#if unreadableCount > 0}
      <p class="muted" data-testid="search-unreadable">
        {unreadableCount === 1
          ? 'Skipped the children of 1 znode that this tab may not read.'
          : `Skipped the children of ${unreadableCount} znodes that this tab may not read.`}
      </p>
      <div class="offer"><SignInOffer {tree} onsignedin={() => void search.run()} /></div>
    {/if}
    <ul translate="no" data-testid="search-results">
      {#each paths as path (path)}
        <li><button class="pick mono" onclick={() => onchoose(path)}>{pathText(path)}</button></li>
      {/each}
    </ul>
  </div>
{/if}

<style>
  .results {
    margin-bottom: var(--space-2);
    padding: 0 var(--space-3) var(--space-2);
    border-bottom: 1px solid var(--border);
    overflow-wrap: anywhere;
  }

  p,
  .offer {
    padding: 0 var(--space-2) var(--space-1);
  }

  ul {
    max-height: 7.5rem;
    margin: 0;
    padding: 0;
    overflow-y: auto;
    list-style: none;
  }

  button {
    min-height: 1.75rem;
    outline-offset: -2px;
  }
</style>
