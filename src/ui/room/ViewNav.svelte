<!-- Buttons at the top of the page that scroll to a view, and open it if it is closed. -->
<script lang="ts">
  import { tick } from 'svelte';
  import { prefersReducedMotion } from 'svelte/motion';
  import { roomViews } from './roomViews.svelte.ts';

  /** For each view, the selector of its start, and of the place to show until the view has loaded. */
  const VIEWS = [
    { name: 'Ensemble', places: ['main'] },
    { name: 'Questions', places: ['[data-testid=questions]', 'section[aria-labelledby=why]'] },
    { name: 'Data', places: ['[data-testid=tree-view]', '#workbench'] },
    { name: 'History', places: ['#open-history', '#workbench'] },
    { name: 'Disks', places: ['#open-storage', '#workbench'] },
    { name: 'Console', places: ['section[aria-labelledby=console]', '#workbench'] },
  ] as const;

  async function show({ name, places }: (typeof VIEWS)[number]): Promise<void> {
    if (name === 'Disks') roomViews.storage = true;
    if (name === 'History') roomViews.history = true;
    await tick();
    const found = places.map((each) => document.querySelector(each));
    found
      .find((place) => place !== null)
      ?.scrollIntoView({ behavior: prefersReducedMotion.current ? 'instant' : 'smooth' });
  }
</script>

<nav aria-label="Views">
  {#each VIEWS as view (view.name)}
    <button onclick={() => void show(view)}>
      {view.name}<span class="visually-hidden">&nbsp;view</span>
    </button>
  {/each}
</nav>

<style>
  nav {
    display: flex;
  }

  button {
    padding: var(--space-1) var(--space-2);
    border: 0;
    background: none;
    color: var(--text-muted);
    /* Small enough to fit on one line with this tab's server at a width of 1366 pixels. */
    font-size: var(--text-sm);
    white-space: nowrap;
  }

  @container (max-width: 40rem) {
    nav {
      display: none;
    }
  }
</style>
