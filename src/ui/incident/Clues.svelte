<!-- What speaks for a cause, or against it. Each opens its original line and shows its moment. -->
<script lang="ts">
  import type { Clue, LogLineLocation } from '../../inspect/logs/incident.ts';
  import { timeOfDay } from '../util/timeText.ts';
  import type { IncidentState } from './incidentState.svelte.ts';
  import OriginalLines from './OriginalLines.svelte';

  interface Props {
    incident: IncidentState;
    clues: readonly Clue[];
  }

  const { incident, clues }: Props = $props();

  let openPlace: LogLineLocation | null = $state.raw(null);

  function open({ place, atMs }: Clue): void {
    openPlace = openPlace === place ? null : place;
    if (atMs !== null) incident.opened?.film.show(atMs);
  }

  const pathOf = ({ file }: LogLineLocation): string =>
    incident.opened?.incident.files[file]?.path ?? 'a file';
</script>

<ul>
  {#each clues as clue, index (index)}
    <li>
      {#if clue.place === null && clue.atMs === null}
        <p>{clue.text}</p>
      {:else}
        <button
          class="pick"
          aria-expanded={clue.place === null ? undefined : openPlace === clue.place}
          onclick={() => open(clue)}
          data-testid="clue"
        >
          <span>
            {#if clue.atMs !== null}<time class="mono muted">{timeOfDay(clue.atMs)}</time>{/if}
            {clue.text}
          </span>
        </button>
      {/if}
      {#if clue.place !== null && openPlace === clue.place}
        <OriginalLines
          place={clue.place}
          path={pathOf(clue.place)}
          linesAround={(...request) => incident.linesAround(...request)}
        />
      {/if}
    </li>
  {/each}
</ul>

<style>
  ul {
    display: grid;
    gap: var(--space-1);
    min-width: 0;
    margin: 0;
    padding: 0;
    list-style: none;
    font-size: var(--text-sm);
  }

  li {
    min-width: 0;
  }

  p {
    padding: var(--space-1) var(--space-2);
  }
</style>
