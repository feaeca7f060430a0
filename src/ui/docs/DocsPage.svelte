<!-- The manual: a list of its pages beside the open one. -->
<script lang="ts">
  import EmptyState from '../design/EmptyState.svelte';
  import LoadError from '../design/LoadError.svelte';
  import AppShell from '../shell/AppShell.svelte';
  import { pageSize } from '../util/pageSize.svelte.ts';
  import Article from './Article.svelte';
  import { parseDocsHash, SECTIONS } from './contents.ts';
  import { PAGES } from './pages.ts';

  let hash = $state(location.hash);

  const { page: name, heading } = $derived(parseDocsHash(hash));
  const page = $derived(PAGES.get(name));
  const titleOf = (other: string): string => PAGES.get(other)?.title ?? other;
</script>

<svelte:window onhashchange={() => (hash = location.hash)} />
<svelte:head><title>{page?.title ?? 'Docs'} · Tabkeeper</title></svelte:head>

<AppShell page="docs">
  <div class={['docs', { narrow: pageSize.isNarrow }]}>
    <nav aria-label="Manual">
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
          <p>{title}</p>
          {#each pages as other (other)}
            <a class="pick" href="#docs/{other}" aria-current={other === name ? 'page' : undefined}>
              {titleOf(other)}
            </a>
          {/each}
        {/each}
      {/if}
    </nav>
    {#if page === undefined}
      <EmptyState title="Page not found">The manual has no page called “{name}”.</EmptyState>
    {:else}
      {#await page.load() then content}
        <Article {name} {content} {heading} />
      {:catch}
        <LoadError />
      {/await}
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

  nav p {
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
