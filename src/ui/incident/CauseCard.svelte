<!-- A cause: a sentence, how certain it is, what shows it and what speaks against it. -->
<script lang="ts">
  import type { Cause } from '../../inspect/logs/incident.ts';
  import GlossaryText from '../design/GlossaryText.svelte';
  import { pageUrl } from '../util/pageUrl.ts';
  import { timeOfDay } from '../util/timeText.ts';
  import { compressForLink } from '../../lab/packedText.ts';
  import Clues from './Clues.svelte';
  import type { IncidentFilm } from './incidentFilm.ts';
  import type { IncidentState } from './incidentState.svelte.ts';
  import { labRunOf } from './labRun.ts';

  interface Props {
    incident: IncidentState;
    film: IncidentFilm;
    cause: Cause;
    /** The likeliest one, which tells more from the start. */
    isFirst: boolean;
  }

  const { incident, film, cause, isFirst }: Props = $props();

  const CERTAINTY = { certain: 'Certain', likely: 'Likely', possible: 'Possible' } as const;

  const whenText = $derived(
    [...new Set([cause.span.fromMs, cause.span.toMs].map(timeOfDay))].join(' to '),
  );
  const run = $derived(
    labRunOf(cause, {
      voters: film.cluster.timeline.membership.voters,
      leader: film.leaderAt(cause.span.fromMs),
    }),
  );
  /** Which clues are open. */
  let shown: 'evidence' | 'against' | null = $state(null);

  const toggle = (clues: 'evidence' | 'against'): void => {
    shown = shown === clues ? null : clues;
  };

  const labUrl = $derived(
    run === null
      ? null
      : compressForLink(run).then((letters) => `${pageUrl('lab')}#run=${letters}`),
  );
</script>

<details class="cause {cause.certainty}" open={isFirst} data-testid="cause" data-kind={cause.kind}>
  <summary>
    <span class="certainty">{CERTAINTY[cause.certainty]}</span>
    <strong class:first={isFirst}>{cause.title}</strong>
    <span class="muted when">
      {whenText}
    </span>
  </summary>
  <p><GlossaryText text={cause.text} /></p>
  <p data-testid="remedy"><strong>What to do:</strong> {cause.remedy}</p>
  <div class="row">
    <button
      class="primary"
      onclick={() => {
        film.show(cause.span.fromMs);
        film.cluster.playhead.play();
      }}
      data-testid="play-cause"
    >
      Play it
    </button>
    {#if labUrl !== null}
      {#await labUrl then url}
        <a href={url} target="_blank" rel="noopener" data-testid="try-in-lab">Try it in the lab</a>
      {/await}
    {/if}
    <button
      aria-expanded={shown === 'evidence'}
      onclick={() => toggle('evidence')}
      data-testid="evidence"
    >
      What shows it ({cause.evidence.length})
    </button>
    {#if cause.against.length > 0}
      <button
        aria-expanded={shown === 'against'}
        onclick={() => toggle('against')}
        data-testid="against"
      >
        What speaks against it ({cause.against.length})
      </button>
    {:else}
      <span class="muted">Nothing in these files speaks against it.</span>
    {/if}
  </div>
  {#if shown !== null}<Clues {incident} clues={cause[shown]} />{/if}
</details>

<style>
  .cause {
    padding: var(--space-2) var(--space-3);
    border: 1px solid var(--border);
    border-left: 5px solid var(--border);
    border-radius: var(--radius);
    background: var(--surface);
  }

  .certain {
    border-left-color: var(--danger);
  }

  .likely {
    border-left-color: var(--leader);
  }

  summary {
    cursor: pointer;
  }

  .certainty {
    padding: 0 var(--space-2);
    border: 1px solid var(--border);
    border-radius: 1rem;
    font-size: var(--text-sm);
  }

  .first {
    font-size: var(--text-lg);
  }

  .when {
    font-size: var(--text-sm);
    white-space: nowrap;
  }

  .cause > :not(summary) {
    margin-top: var(--space-2);
  }

  .row {
    font-size: var(--text-sm);
  }

  .row button {
    padding: var(--space-1) var(--space-3);
  }
</style>
