<!-- What was done by hand, as the lines of the run's text. Each leads to its moment; those after the moment that is shown are pale. -->
<script lang="ts">
  import { virtualTimeText } from '../util/timeText.ts';
  import type { LabState } from './labState.svelte.ts';

  interface Props {
    lab: LabState;
  }

  const { lab }: Props = $props();

  const doneCount = $derived(lab.executedCommands.length);
  const laterCount = $derived(lab.run.commands.length - doneCount);

  /** A program may have written thousands of lines. All of them on the page would delay each frame. */
  const NEAR_COUNT = 50;
  let isWhole = $state(false);
  /** In steps, so that few frames change it. */
  const nearStep = $derived(Math.floor(doneCount / NEAR_COUNT));
  const firstIndex = $derived(isWhole ? 0 : Math.max(0, nearStep - 1) * NEAR_COUNT);
  const shown = $derived(
    isWhole ? lab.run.commands : lab.run.commands.slice(firstIndex, (nearStep + 2) * NEAR_COUNT),
  );
</script>

<section aria-labelledby="run">
  <header class="row">
    <h2 id="run">What was done</h2>
    {#if laterCount > 0}
      <button onclick={() => void lab.execute(null)} data-testid="forget-later">
        Forget what comes later
      </button>
    {/if}
  </header>
  <div class="lines">
    <ol data-testid="run">
      {#each shown as { timeMs, eventCount, command }, at (firstIndex + at)}
        {@const commandCount = firstIndex + at + 1}
        <li class:later={commandCount > doneCount}>
          <button
            onclick={() => lab.show({ timeMs, eventCount, commandCount })}
            title="Show this moment"
          >
            <span class="muted">{virtualTimeText(timeMs)}</span> <code>{command}</code>
          </button>
        </li>
      {/each}
    </ol>
  </div>
  {#if shown.length < lab.run.commands.length}
    <button class="all" onclick={() => (isWhole = true)}>
      Show all {lab.run.commands.length.toLocaleString('en')} lines
    </button>
  {/if}
</section>

<style>
  header {
    justify-content: space-between;
    min-height: 1.9rem;
  }

  header button,
  .all {
    padding: 0.1rem var(--space-2);
    font-size: var(--text-sm);
  }

  .lines {
    display: flex;
    /* Keeps the newest line in sight. */
    flex-direction: column-reverse;
    max-height: 5.2rem;
    overflow-y: auto;
  }

  ol {
    margin: 0;
    padding: 0;
    font-size: var(--text-sm);
    list-style: none;
  }

  li button {
    width: 100%;
    padding: 0.1rem 0;
    border: 0;
    background: none;
    text-align: start;
  }

  li span {
    display: inline-block;
    min-width: 5.5rem;
    font-variant-numeric: tabular-nums;
  }

  .later {
    opacity: 0.6;
  }
</style>
