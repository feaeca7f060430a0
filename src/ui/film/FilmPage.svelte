<!-- What happened in the ensemble of a test that failed, with the test's own steps as marks in time. -->
<script lang="ts">
  import { errorMessage } from '../../core/base/errors.ts';
  import type { FoundFile } from '../util/droppedFiles.ts';
  import EventList from '../explain/EventList.svelte';
  import { openFilm } from './filmFiles.ts';
  import { FilmState } from './filmState.ts';
  import FilmStage from './FilmStage.svelte';

  interface Props {
    file: FoundFile;
  }

  const { file }: Props = $props();

  const opening = $derived(openFilm(file));
</script>

{#await opening}
  <p role="status">Opening …</p>
{:then film}
  {@const time = new FilmState(film)}
  <h1>{film.title || file.path}</h1>
  {#if film.missedCount > 0 || film.unreadCount > 0}
    <p class="muted">
      {#if film.missedCount > 0}
        {film.missedCount.toLocaleString('en')} events are missing: a film keeps the newest.
      {/if}
      {#if film.unreadCount > 0}
        {film.unreadCount.toLocaleString('en')} lines are not understood and left out.
      {/if}
    </p>
  {/if}
  <div class="all">
    <FilmStage
      {time}
      name="What happened in the test"
      bar={{ timeTitle: 'Time since the ensemble started' }}
    />
    <div class="card"><EventList cluster={time.cluster} /></div>
  </div>
{:catch error}
  <p class="problem" role="alert" data-testid="inspect-problem">
    {errorMessage(error)}
  </p>
{/await}

<style>
  h1 {
    font-size: var(--text-lg);
    overflow-wrap: anywhere;
  }

  .all {
    display: grid;
    gap: var(--space-4);
    container-type: inline-size;
  }
</style>
