<!-- Finds nodes anywhere in the tree by a part of their path that ends in their name. Choosing one selects it. -->
<script lang="ts">
  import { problemOf } from '../znodes/problemText.ts';
  import { pathsBelow } from './subtree.ts';
  import type { TreeState } from './treeState.svelte.ts';
  import { WorkState } from '../scheduling/work.svelte.ts';
  import WorkBar from '../scheduling/WorkBar.svelte';

  interface Props {
    tree: TreeState;
    disabled: boolean;
  }

  const { tree, disabled }: Props = $props();

  /** Maximum number of results listed. A longer search text finds fewer. */
  const MAX_SHOWN_COUNT = 200;

  const work = new WorkState();
  let input = $state('');
  let searched: string | null = $state(null);
  let found: readonly string[] = $state.raw([]);
  let foundCount = $state(0);
  /** The number of nodes whose children this tab may not list. */
  let closedCount = $state(0);
  let problem: string | null = $state(null);
  /** Numbers the searches, so that late results of an earlier one are dropped. */
  let searchCount = 0;

  async function search(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const text = input.trim().toLowerCase();
    reset();
    if (text === '') return;
    searched = input.trim();
    const number = searchCount;
    const walk = {
      found: (paths: readonly string[]) => {
        if (number === searchCount) addMatches(paths, text);
      },
      closed: () => {
        if (number === searchCount) closedCount += 1;
      },
    };
    const failure = await problemOf(() =>
      work.run('Looking through the tree', null, async (task) => {
        await pathsBelow(tree.client, '/', task, walk);
      }),
    );
    if (number === searchCount) problem = failure;
  }

  function addMatches(paths: readonly string[], text: string): void {
    const matching = paths.filter((path) => isNamed(path.toLowerCase(), text));
    foundCount += matching.length;
    if (found.length < MAX_SHOWN_COUNT) found = [...found, ...matching].slice(0, MAX_SHOWN_COUNT);
  }

  /** The match must reach into the node's name. Otherwise a match in a parent's name would find everything below it. */
  function isNamed(path: string, text: string): boolean {
    const at = path.lastIndexOf(text);
    return at >= 0 && at + text.length > path.lastIndexOf('/');
  }

  function reset(): void {
    work.cancel();
    searchCount += 1;
    searched = null;
    found = [];
    foundCount = 0;
    closedCount = 0;
    problem = null;
  }

  function clear(): void {
    reset();
    input = '';
  }
</script>

<form class="row" role="search" onsubmit={search}>
  <label>
    <span class="visually-hidden">Search for nodes</span>
    <input
      type="search"
      bind:value={input}
      placeholder="Part of a name or path"
      spellcheck="false"
      {disabled}
      data-testid="search"
    />
  </label>
  <button {disabled}>Search</button>
  {#if searched !== null}<button type="button" onclick={clear}>Clear</button>{/if}
</form>
<WorkBar {work} />
{#if searched !== null}
  <p class="muted" role="status" data-testid="search-count">
    {foundCount === 0 ? 'No path' : foundCount === 1 ? '1 path' : `${foundCount} paths`} with “{searched}”{foundCount >
    MAX_SHOWN_COUNT
      ? `, the first ${MAX_SHOWN_COUNT}:`
      : ''}
  </p>
  {#if closedCount > 0}
    <p class="muted" data-testid="search-closed">
      {closedCount === 1 ? 'One node does' : `${closedCount} nodes do`} not let this tab look below.
    </p>
  {/if}
  {#if problem !== null}<p class="problem" role="alert">{problem}</p>{/if}
  <ul data-testid="search-results">
    {#each found as path (path)}
      <li><button class="mono" onclick={() => void tree.reveal(path)}>{path}</button></li>
    {/each}
  </ul>
{/if}

<style>
  label {
    flex: 1 1 10rem;
  }

  ul {
    max-height: 9rem;
    margin: 0;
    padding: 0;
    overflow-y: auto;
    list-style: none;
    font-size: var(--text-sm);
  }

  li button {
    width: 100%;
    padding: var(--space-1) var(--space-2);
    border: 0;
    background: none;
    text-align: start;
    overflow-wrap: anywhere;
  }

  p {
    font-size: var(--text-sm);
  }
</style>
