<!-- The sections of the manual and the lessons that match a query. -->
<script lang="ts" module>
  import type { loadSearch } from './search.ts';

  let index: Awaited<ReturnType<typeof loadSearch>> | undefined;

  const loadIndex = async () => (index ??= await (await import('./search.ts')).loadSearch());
</script>

<script lang="ts">
  import Lazy from '../../ui/base/design/Lazy.svelte';
  import { listKeys } from '../../ui/base/util/listKeys.ts';

  interface Props {
    query: string;
    onchoose: (href: string) => void;
  }

  const { query, onchoose }: Props = $props();

  let list = $state<HTMLElement>();

  const links = (): HTMLElement[] => [...(list?.querySelectorAll('a') ?? [])];
  const onkeydown = listKeys({
    at: () => links().findIndex((link) => link === document.activeElement),
    count: () => links().length,
    go: (index) => links()[index]?.focus(),
  });

  export function focusFirst(): void {
    links()[0]?.focus();
  }
</script>

<section aria-labelledby="search-title">
  <h1 id="search-title">Search results</h1>
  <Lazy name="the search" load={loadIndex}>
    {#snippet pending()}
      <p class="muted" role="status">Searching…</p>
    {/snippet}
    {#snippet children(search)}
      {const hits = $derived(search(query))}
      <p class="muted" role="status">
        {hits.length === 0 ? `Nothing matches “${query}”.` : `The best matches for “${query}”:`}
      </p>
      <ol bind:this={list}>
        {#each hits as { href, pageTitle, heading, excerpt } (href)}
          <li>
            <a {href} {onkeydown} onclick={({ currentTarget }) => onchoose(currentTarget.href)}>
              {heading === '' ? pageTitle : `${pageTitle} › ${heading}`}
            </a>
            <p>{excerpt.before} <strong>{excerpt.match}</strong> {excerpt.after}</p>
          </li>
        {/each}
      </ol>
    {/snippet}
  </Lazy>
</section>

<style>
  section {
    max-width: 52rem;
    padding: var(--space-8) clamp(1rem, 4vw, 3rem) 4rem;
    overflow-wrap: anywhere;
  }

  h1 {
    font-size: 1.375rem;
  }

  ol {
    padding: 0;
    list-style: none;
  }

  li {
    margin-top: var(--space-4);
  }

  a {
    font-size: var(--text-prose);
    font-weight: 550;
  }
</style>
