<!-- A line as it stands in its file, with those around it. -->
<script lang="ts">
  import { errorMessage } from '../../core/base/errors.ts';
  import type { LogLineLocation, LogExcerpt } from '../../inspect/logs/incident.ts';
  import ErrorText from '../design/ErrorText.svelte';

  interface Props {
    place: LogLineLocation;
    /** The file's path. */
    path: string;
    linesAround: (place: LogLineLocation, before: number, after: number) => Promise<LogExcerpt>;
  }

  const { place, path, linesAround }: Props = $props();

  const FEW = 2;
  const MANY = 25;

  let aroundCount = $state(FEW);
  const reading = $derived(linesAround(place, aroundCount, aroundCount));
</script>

<figure data-testid="original-lines">
  <figcaption class="row muted">
    <span>{path}, line {place.line}</span>
    <button onclick={() => (aroundCount = aroundCount === FEW ? MANY : FEW)}>
      {aroundCount === FEW ? 'More lines' : 'Fewer lines'}
    </button>
  </figcaption>
  {#await reading}
    <ol start={place.line}><li aria-current="true">{place.text}</li></ol>
  {:then { from, lines }}
    <ol start={from}>
      {#each lines as line, index (index)}
        <li aria-current={from + index === place.line ? 'true' : undefined}>{line}</li>
      {/each}
    </ol>
  {:catch error}
    <ErrorText>{errorMessage(error)}</ErrorText>
  {/await}
</figure>

<style>
  figure {
    min-width: 0;
    margin: 0;
    padding: var(--space-2) var(--space-3);
    border-left: 3px solid var(--accent);
    background: var(--bg);
    font-size: var(--text-sm);
  }

  figcaption {
    justify-content: space-between;
    overflow-wrap: anywhere;
  }

  figcaption button {
    padding: 0 var(--space-2);
  }

  ol {
    margin: var(--space-1) 0 0;
    padding-inline-start: 4ch;
    font-family: var(--font-mono);
    font-size: 0.8rem;
  }

  li {
    padding: 0 var(--space-1);
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }

  li::marker {
    color: var(--text-muted);
  }

  li[aria-current] {
    background: var(--surface-muted);
    box-shadow: inset 3px 0 0 var(--accent);
  }
</style>
