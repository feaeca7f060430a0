<!-- One cause of an incident: what happened, how certain that is, what to do, and the evidence for and against. -->
<script lang="ts">
  import FlaskConical from '@lucide/svelte/icons/flask-conical';
  import Play from '@lucide/svelte/icons/play';
  import type { Cause } from '../../incident.ts';
  import { compressForLink } from '../../../lab/packedText.ts';
  import GlossaryText from '../../../../ui/base/design/GlossaryText.svelte';
  import { pageUrl } from '../../../../ui/base/util/pageUrl.ts';
  import { timeOfDay } from '../../../../ui/base/util/timeText.ts';
  import EvidenceList from './EvidenceList.svelte';
  import type { IncidentReplay } from './incidentReplay.ts';
  import type { IncidentState } from './incidentState.svelte.ts';
  import { buildLabRun } from './labRun.ts';

  interface Props {
    analysis: IncidentState;
    replay: IncidentReplay;
    cause: Cause;
    /** True for the most likely cause, which is always expanded. */
    isFirst: boolean;
  }

  const { analysis, replay, cause, isFirst }: Props = $props();

  const CERTAINTY = {
    certain: 'Certain cause',
    likely: 'Likely cause',
    possible: 'Possible cause',
  } as const;

  const period = $derived([...new Set([cause.span.fromMs, cause.span.toMs].map(timeOfDay))]);
  const labRun = $derived(
    buildLabRun(cause, {
      voters: replay.cluster.timeline.pictureAt(cause.span.fromMs).membership.voters,
      leader: replay.leaderAt(cause.span.fromMs),
    }),
  );

  function play(): void {
    replay.show(cause.span.fromMs);
    replay.cluster.playhead.play();
  }
</script>

{#snippet certainty()}
  <span class={['tag', { danger: cause.certainty !== 'possible' }]}>
    {CERTAINTY[cause.certainty]}
  </span>
{/snippet}

{#snippet body()}
  <p><GlossaryText text={cause.text} /></p>
  <div class="row">
    <button class={{ primary: isFirst }} onclick={play} data-testid="play-cause">
      <Play />Replay
    </button>
    {#if labRun !== null}
      {#await compressForLink(labRun) then run}
        <a
          class="button"
          href="{pageUrl('lab')}#run={run}&incident={cause.kind}"
          target="_blank"
          rel="noopener"
          data-testid="try-in-lab"
        >
          <FlaskConical />Try in the lab
        </a>
      {/await}
    {/if}
  </div>
  <div data-testid="remedy">
    <h3>What to do</h3>
    <p>{cause.remedy}</p>
  </div>
  <div data-testid="evidence">
    <h3>Evidence</h3>
    <EvidenceList {analysis} {replay} clues={cause.evidence} />
  </div>
  {#if cause.against.length > 0}
    <div data-testid="against">
      <h3>Evidence against</h3>
      <EvidenceList {analysis} {replay} clues={cause.against} />
    </div>
  {:else}
    <p class="muted small">Nothing in these files contradicts this.</p>
  {/if}
{/snippet}

{#if isFirst}
  <div class="stack" data-testid="cause" data-kind={cause.kind}>
    <div>
      <p class="row muted small">{@render certainty()}{period.join(' to ')}</p>
      <h2>{cause.title}</h2>
    </div>
    {@render body()}
  </div>
{:else}
  <details data-testid="cause" data-kind={cause.kind}>
    <summary>
      {cause.title}
      {@render certainty()}
      <span class="muted small">{period.join(' to ')}</span>
    </summary>
    <div class="stack">{@render body()}</div>
  </details>
{/if}

<style>
  h2 {
    margin-top: var(--space-1);
    font-size: var(--text-lg);
    line-height: 1.3;
    letter-spacing: -0.01em;
  }

  h2,
  p {
    overflow-wrap: anywhere;
  }

  h3 {
    margin-bottom: 0.125rem;
  }

  details {
    padding-top: var(--space-3);
    border-top: 1px solid var(--border);
  }

  details > .stack {
    margin-top: var(--space-2);
  }
</style>
