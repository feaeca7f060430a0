<!-- One page of the manual, with links to its headings. -->
<script lang="ts">
  import type { ManualPage } from './manualPage.ts';

  interface Props {
    name: string;
    content: ManualPage;
    /** The id of the heading to scroll to. */
    heading: string | null;
  }

  const { name, content, heading }: Props = $props();

  $effect(() => {
    if (heading === null || !content.html.includes(`id="${heading}"`)) scrollTo(0, 0);
    else document.getElementById(heading)?.scrollIntoView();
  });
</script>

<div class="page">
  <!-- eslint-disable-next-line svelte/no-at-html-tags -- rendered at build time from the project's own files -->
  <article>{@html content.html}</article>
  {#if content.headings.length > 1}
    <nav aria-label="On this page">
      <p>On this page</p>
      {#each content.headings as { id, text } (id)}<a href="#docs/{name}#{id}">{text}</a>{/each}
    </nav>
  {/if}
</div>

<style>
  .page {
    display: flex;
    gap: 3rem;
    align-items: start;
    justify-content: center;
    padding: var(--space-8) clamp(1rem, 4vw, 3rem) 4rem;
    container-type: inline-size;
  }

  article {
    flex: 0 1 46rem;
    min-width: 0;
    font-size: var(--text-prose);
    line-height: 1.65;

    :global {
      > * + * {
        margin-top: var(--space-4);
      }

      h1 {
        font-size: 2rem;
        letter-spacing: -0.025em;
        line-height: 1.2;
      }

      :is(h2, h3) {
        letter-spacing: -0.015em;
        line-height: 1.3;
        scroll-margin-top: var(--space-4);
      }

      h2 {
        margin-top: 2.5rem;
        font-size: 1.375rem;
      }

      h3 {
        margin-top: 1.75rem;
        font-size: 1.0625rem;
      }

      :is(ul, ol) {
        margin-bottom: 0;
        padding-left: var(--space-6);
      }

      li + li {
        margin-top: var(--space-1);
      }

      :not(pre) > code {
        padding: 0.1em 0.3em;
        border-radius: 0.3em;
        background: var(--surface-muted);
      }

      pre {
        padding: var(--space-3) var(--space-4);
        overflow-x: auto;
        border-radius: var(--radius);
        background: var(--surface-muted);
        font-size: var(--text-sm);
      }

      td {
        padding-block: var(--space-2);
        border-bottom: 1px solid var(--border);
        vertical-align: top;
      }

      td code {
        overflow-wrap: normal;
      }

      table {
        font-size: var(--text-md);
        line-height: 1.5;
      }

      img {
        max-width: 100%;
        border: 1px solid var(--border);
        border-radius: var(--radius-lg);
      }
    }
  }

  nav {
    position: sticky;
    top: var(--space-6);
    display: grid;
    flex: 0 0 12rem;
    gap: var(--space-2);
    font-size: var(--text-sm);
  }

  nav p {
    font-weight: 650;
  }

  nav a {
    color: var(--text-muted);
    text-decoration: none;
  }

  nav a:hover {
    color: var(--text);
  }

  @container (width < 56rem) {
    nav {
      display: none;
    }
  }
</style>
