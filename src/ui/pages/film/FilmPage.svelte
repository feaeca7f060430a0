<!-- Plays a film: the recorded events of a cluster, usually from a test that failed. -->
<script lang="ts">
  import { errorMessage } from '../../../core/base/errors.ts';
  import ErrorText from '../../base/design/ErrorText.svelte';
  import type { FoundFile } from '../../base/util/droppedFiles.ts';
  import { openFilm } from './filmFiles.ts';
  import FilmPlayer from './FilmPlayer.svelte';

  interface Props {
    file: FoundFile;
  }

  const { file }: Props = $props();
</script>

{#await openFilm(file)}
  <p class="padded muted" role="status">Opening the recording…</p>
{:then film}
  <FilmPlayer {film} title={film.title || file.path} />
{:catch error}
  <div class="padded"><ErrorText testid="inspect-problem">{errorMessage(error)}</ErrorText></div>
{/await}
