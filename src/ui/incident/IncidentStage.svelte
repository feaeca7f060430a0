<!-- The replay of an incident, with the log line of the current moment below it. -->
<script lang="ts">
  import { preciseTimeOfDay } from '../util/timeText.ts';
  import FilmStage from '../film/FilmStage.svelte';
  import { FILM_SPEEDS, type IncidentFilm } from './incidentFilm.ts';
  import type { IncidentState } from './incidentState.svelte.ts';
  import OriginalLines from './OriginalLines.svelte';

  interface Props {
    incident: IncidentState;
    film: IncidentFilm;
  }

  const { incident, film }: Props = $props();

  let isLineOpen = $state(false);

  /** Servers whose number on the ring is not their own, since another has it too. */
  const renamed = $derived(
    (incident.opened?.incident.servers ?? []).filter(
      ({ server, myid }) => myid !== null && myid !== server,
    ),
  );
  const place = $derived(film.place);
  const path = $derived(
    place === null ? '' : (incident.opened?.incident.files[place.file]?.path ?? ''),
  );
</script>

<FilmStage
  time={film}
  name="Replay of the incident"
  linksOf={(servers) => film.linksOf(servers)}
  bar={{
    speeds: FILM_SPEEDS,
    timeText: preciseTimeOfDay,
    timeTitle: 'Time of the servers, in your time zone',
    startText: preciseTimeOfDay(film.cluster.timeline.span?.fromMs ?? 0),
  }}
/>
{#each renamed as { server, name } (server)}
  <p class="muted">{name} has the number {server} on these pictures.</p>
{/each}
{#if place !== null}
  <div class="line">
    <button
      class="pick mono"
      aria-expanded={isLineOpen}
      title="The original line"
      onclick={() => (isLineOpen = !isLineOpen)}
      data-testid="line-now"
    >
      <span>{place.text}</span>
    </button>
    {#if isLineOpen}
      <OriginalLines
        {place}
        {path}
        linesAround={(...request) => incident.linesAround(...request)}
      />
    {/if}
  </div>
{/if}

<style>
  .line {
    min-width: 0;
  }

  .line button span {
    overflow: hidden;
    font-size: 0.8rem;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
</style>
