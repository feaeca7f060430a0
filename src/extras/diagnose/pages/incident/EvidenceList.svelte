<!-- Evidence for or against a cause. Selecting an item shows its log line and moves the replay to its time. -->
<script lang="ts">
  import type { Clue } from '../../incident.ts';
  import { timeOfDay } from '../../../../ui/base/util/timeText.ts';
  import type { IncidentReplay } from './incidentReplay.ts';
  import type { IncidentState } from './incidentState.svelte.ts';
  import OriginalLines from './OriginalLines.svelte';

  interface Props {
    analysis: IncidentState;
    replay: IncidentReplay;
    clues: readonly Clue[];
  }

  const { analysis, replay, clues }: Props = $props();

  let selected: Clue | null = $state.raw(null);

  function toggle(clue: Clue): void {
    selected = selected === clue ? null : clue;
    if (clue.atMs !== null) replay.show(clue.atMs);
  }
</script>

<ul>
  {#each clues as clue, index (index)}
    <li>
      {#if clue.place === null && clue.atMs === null}
        <p>{clue.text}</p>
      {:else}
        <button
          class="pick"
          aria-expanded={clue.place === null ? undefined : selected === clue}
          onclick={() => toggle(clue)}
          data-testid="clue"
        >
          <time class="mono">{clue.atMs === null ? '' : timeOfDay(clue.atMs)}</time>
          <span>{clue.text}</span>
        </button>
      {/if}
      {#if clue.place !== null && selected === clue}
        <div class="lines"><OriginalLines {analysis} location={clue.place} /></div>
      {/if}
    </li>
  {/each}
</ul>

<style>
  ul {
    margin: 0 calc(-1 * var(--space-2));
    padding: 0;
    list-style: none;
    overflow-wrap: anywhere;
  }

  button.pick {
    grid-template-columns: 4.5rem minmax(0, 1fr);
    align-items: baseline;
  }

  time {
    color: var(--accent);
  }

  p,
  .lines {
    padding: var(--space-1) var(--space-2);
  }
</style>
