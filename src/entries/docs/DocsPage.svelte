<!-- The manual: a list of its pages beside the open one. -->
<script lang="ts">
  import EmptyState from '../../ui/base/design/EmptyState.svelte';
  import Lazy from '../../ui/base/design/Lazy.svelte';
  import AppShell from '../../ui/base/shell/AppShell.svelte';
  import { pageSize } from '../../ui/base/util/pageSize.svelte.ts';
  import Article from './Article.svelte';
  import { FOLDED_SECTIONS, parseDocsHash, SECTIONS } from './contents.ts';
  import { PAGES } from './pages.ts';
  import SearchResults from './SearchResults.svelte';

  let hash = $state(location.hash);
  let query = $state(readQuery());
  let results = $state<{ focusFirst: () => void }>();

  const { page: name, heading } = $derived(parseDocsHash(hash));
  const page = $derived(PAGES.get(name));
  const titleOf = (other: string): string => PAGES.get(other)?.title ?? other;

  /** The search that this entry of the browser's history showed when the user chose a hit. */
  function readQuery(): string {
    const { search }: { search?: unknown } = Object(history.state);
    return typeof search === 'string' ? search : '';
  }

  function closeSearch(): void {
    query = '';
    history.replaceState(null, '');
  }

  function onchoose(href: string): void {
    history.replaceState({ search: query }, '');
    if (href !== location.href) return;
    // A link to the open section adds no entry by itself.
    history.pushState(null, '');
    query = '';
  }

  function onnavigate(): void {
    hash = location.hash;
    query = readQuery();
  }

  function onkeydown(event: KeyboardEvent): void {
    if (event.key === 'Escape') closeSearch();
    else if (event.key === 'Enter' || event.key === 'ArrowDown') {
      event.preventDefault();
      results?.focusFirst();
    }
  }
</script>

<svelte:window onpopstate={onnavigate} />
<svelte:head>
  <title>{page?.title ?? 'Docs'} · Tabkeeper</title>
</svelte:head>

{#snippet links(pages: readonly string[])}
  {#each pages as other (other)}
    <a
      class="pick"
      href="#docs/{other}"
      onclick={closeSearch}
      aria-current={other === name ? 'page' : undefined}
    >
      {titleOf(other)}
    </a>
  {/each}
{/snippet}

<AppShell page="docs">
  <div class={['docs', { narrow: pageSize.isNarrow }]}>
    <nav aria-label="Manual">
      <input
        type="search"
        aria-label="Search the manual"
        placeholder="Search docs and lessons"
        maxlength="200"
        bind:value={query}
        oninput={() => scrollTo(0, 0)}
        {onkeydown}
      />
      {#if pageSize.isNarrow}
        <select
          aria-label="Page"
          value={name}
          onchange={({ currentTarget }) => (location.hash = `docs/${currentTarget.value}`)}
        >
          {#each SECTIONS as { title, pages } (title)}
            <optgroup label={title}>
              {#each pages as other (other)}<option value={other}>{titleOf(other)}</option>{/each}
            </optgroup>
          {/each}
        </select>
      {:else}
        {#each SECTIONS as { title, pages } (title)}
          {#if FOLDED_SECTIONS.has(title)}
            {const hasOpenPage = $derived(pages.some((other) => other === name))}
            <details open={hasOpenPage}>
              <summary>{title}</summary>
              {@render links(pages)}
            </details>
          {:else}
            <p>{title}</p>
            {@render links(pages)}
          {/if}
        {/each}
      {/if}
    </nav>
    {#if query.trim() !== ''}
      <SearchResults bind:this={results} {query} {onchoose} />
    {:else if page === undefined}
      <EmptyState title="Page not found">The manual has no page called “{name}”.</EmptyState>
    {:else}
      {#key page}
        <Lazy name="the manual" load={page.load}>
          {#snippet children(content)}
            <Article {name} {content} {heading} />
          {/snippet}
        </Lazy>
      {/key}
    {/if}
  </div>
</AppShell>

<style>
  .docs {
    display: grid;
    flex: 1;
    grid-template-columns: 15.5rem minmax(0, 1fr);
    background: var(--surface);
  }

  nav {
    position: sticky;
    top: 0;
    max-height: 100dvh;
    padding: var(--space-2) var(--space-3) var(--space-6);
    overflow-y: auto;
    border-right: 1px solid var(--border);
  }

  input {
    width: 100%;
    margin-block: var(--space-2);
  }

  nav p,
  summary {
    margin: var(--space-4) var(--space-2) var(--space-1);
    font-size: var(--text-sm);
    font-weight: 650;
  }

  nav a {
    display: block;
    padding: var(--space-1) var(--space-2);
    color: var(--text-muted);
    text-decoration: none;
  }

  nav a[aria-current] {
    color: var(--accent);
    font-weight: 550;
  }

  .narrow {
    grid-template: auto 1fr / minmax(0, 1fr);
  }

  .narrow nav {
    position: static;
    padding: var(--space-3) var(--space-4) 0;
    border: 0;
  }
</style>
