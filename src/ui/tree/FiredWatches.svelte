<!-- The watches set in this tab: those that still wait, and those that have fired, newest first. -->
<script lang="ts">
  import GlossaryTerm from '../design/GlossaryTerm.svelte';
  import { timeOfDay } from '../util/timeText.ts';
  import type { TreeState } from './treeState.svelte.ts';

  interface Props {
    tree: TreeState;
  }

  const { tree }: Props = $props();

  const endedText = $derived(
    tree.watches.endedCount === 1
      ? 'A watch that waited has ended with its session. Set it again if you still need it.'
      : `${tree.watches.endedCount} watches that waited have ended with their session. Set them again if you still need them.`,
  );
</script>

<section class="card" aria-labelledby="watches">
  <h2 id="watches">
    <GlossaryTerm term="watch" text="Watches" />
    <span class="muted">({tree.watches.armed.size} waiting)</span>
  </h2>
  {#if tree.watches.endedCount > 0}
    <p class="muted ended" role="status" data-testid="ended-watches">{endedText}</p>
  {/if}
  {#if tree.watches.armed.size > 0}
    <ul aria-label="Watches that wait" data-testid="armed-watches">
      {#each tree.watches.armed as armed (armed)}
        {@const path = armed.slice(armed.indexOf(' ') + 1)}
        <li>
          <span class="muted">{armed.startsWith('data') ? 'data of' : 'children of'}</span>
          <button class="mono" onclick={() => void tree.reveal(path)}>{path}</button>
        </li>
      {/each}
    </ul>
  {/if}
  <!-- svelte-ignore a11y_no_noninteractive_tabindex (a region that scrolls must be reachable by keyboard) -->
  <div role="log" tabindex="0" aria-labelledby="watches" data-testid="fired-watches">
    <ul>
      {#each tree.watches.fired as watch (watch.key)}
        <li>
          <time class="mono muted">{timeOfDay(watch.wallTimeMs)}</time>
          <strong>{watch.type}</strong>
          <button class="mono" onclick={() => void tree.reveal(watch.path)}>{watch.path}</button>
        </li>
      {:else}
        <li class="muted">
          None has fired. Select a node, choose “Watch data” or “Watch children”, and change it in
          another tab.
        </li>
      {/each}
    </ul>
  </div>
</section>

<style>
  [role='log'] {
    max-height: 10rem;
    margin-top: var(--space-2);
    overflow-y: auto;
  }

  .ended {
    font-size: var(--text-sm);
  }

  ul {
    margin: 0;
    padding: 0;
    list-style: none;
    font-size: var(--text-sm);
  }

  li {
    padding-block: 0.15rem;
    overflow-wrap: anywhere;
  }

  button {
    padding: 0 var(--space-1);
    border: 0;
    background: none;
    text-decoration: underline;
    text-align: start;
  }
</style>
