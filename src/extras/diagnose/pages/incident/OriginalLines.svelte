<!-- A log line as it appears in its file, with the lines around it. -->
<script lang="ts">
  import { errorMessage } from '../../../../core/base/errors.ts';
  import type { LogLineLocation } from '../../incident.ts';
  import ErrorText from '../../../../ui/base/design/ErrorText.svelte';
  import type { IncidentState } from './incidentState.svelte.ts';

  interface Props {
    analysis: IncidentState;
    location: LogLineLocation;
  }

  const { analysis, location }: Props = $props();

  const FEW_LINES = 2;
  const MANY_LINES = 25;

  let isExpanded = $state(false);
  const excerpt = $derived(analysis.linesAround(location, isExpanded ? MANY_LINES : FEW_LINES));
</script>

{#snippet numbered(from: number, lines: readonly string[])}
  <ol class="mono" translate="no">
    {#each lines as line, index (index)}
      <li aria-current={from + index === location.line ? 'true' : undefined}>
        <span class="muted">{from + index}</span><span>{line}</span>
      </li>
    {/each}
  </ol>
{/snippet}

<figure class="small" data-testid="original-lines">
  <figcaption class="row muted">
    <span class="grow">{analysis.filePath(location)}, line {location.line}</span>
    <button class="link" onclick={() => (isExpanded = !isExpanded)}>
      {isExpanded ? 'Fewer lines' : 'More lines'}
    </button>
  </figcaption>
  {#await excerpt}
    {@render numbered(location.line, [location.text])}
  {:then { from, lines }}
    {@render numbered(from, lines)}
  {:catch error}
    <ErrorText>{errorMessage(error)}</ErrorText>
  {/await}
</figure>

<style>
  figure {
    overflow: hidden;
    border: 1px solid var(--border);
    border-radius: var(--radius);
    overflow-wrap: anywhere;
  }

  figcaption {
    padding: var(--space-1) var(--space-2);
    background: var(--surface-muted);
  }

  ol {
    margin: 0;
    padding: 0;
    list-style: none;
  }

  li {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--space-2);
    padding: 0.125rem var(--space-2);
  }

  li span {
    min-width: 3ch;
    white-space: pre-wrap;
  }

  [aria-current] {
    background: var(--accent-soft);
  }
</style>
