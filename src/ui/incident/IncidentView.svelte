<!--
  An incident as the servers' files show it: the causes, the unexplained lines, the replay and the files.
-->
<script lang="ts">
  import { onMount } from 'svelte';
  import type { Finding, IncidentInputFile } from '../../inspect/logs/incident.ts';
  import WorkBar from '../scheduling/WorkBar.svelte';
  import { sizeText } from '../util/sizeText.ts';
  import CauseCard from './CauseCard.svelte';
  import FilesTable from './FilesTable.svelte';
  import IncidentStage from './IncidentStage.svelte';
  import UnexplainedLines from './UnexplainedLines.svelte';
  import { IncidentState } from './incidentState.svelte.ts';

  interface Props {
    files: readonly IncidentInputFile[];
    /** Called with the paths of transaction logs and snapshots, to look into them instead. */
    onlook: (dataPaths: readonly string[]) => void;
  }

  const { files, onlook }: Props = $props();

  const incident = new IncidentState(
    () =>
      new Worker(new URL('../../inspect/logs/incidentWorker.ts', import.meta.url), {
        type: 'module',
      }),
  );
  const opened = $derived(incident.opened);
  /** Causes listed below the likeliest one, each in a line. */
  const moreCauses = $derived(Math.min(3, (opened?.incident.finding.causes.length ?? 1) - 1));

  onMount(() => {
    void incident.read(files);
    return () => incident.close();
  });
</script>

{#snippet toCollect({ outcome, collect }: Finding)}
  {#if collect.length > 0}
    <details open={outcome === 'cannotTell'} data-testid="collect">
      <summary>What to collect next time, for a clearer answer</summary>
      <ul>
        {#each collect as advice (advice)}<li>{advice}</li>{/each}
      </ul>
    </details>
  {/if}
{/snippet}

<div class="incident" style:--above-film={`${15.5 + 3.1 * moreCauses}rem`}>
  {#if incident.problem !== null}
    <p class="card problem" role="alert" data-testid="incident-problem">{incident.problem}</p>
  {:else if incident.isCancelled}
    <p class="card" role="status">Reading was cancelled. Nothing of it is kept.</p>
  {/if}
  <WorkBar work={incident.work} countText={sizeText} />
  {#if opened !== null}
    {@const { finding } = opened.incident}
    <section class="finding" aria-labelledby="finding" data-testid="finding">
      <!-- The likeliest cause says the same below, and larger. -->
      <h1
        id="finding"
        class:visually-hidden={finding.summary === finding.causes[0]?.title}
        data-outcome={finding.outcome}
      >
        {finding.summary}
      </h1>
      {#each finding.causes as cause, index (cause)}
        <CauseCard {incident} film={opened.film} {cause} isFirst={index === 0} />
      {/each}
      {#if finding.unexplained.length > 0}
        <UnexplainedLines
          {incident}
          groups={finding.unexplained}
          isOpen={finding.outcome === 'cannotTell'}
        />
      {/if}
      {#if finding.outcome === 'cannotTell'}{@render toCollect(finding)}{/if}
    </section>
    {#if opened.incident.span !== null}
      {#key opened.film}<IncidentStage {incident} film={opened.film} />{/key}
    {/if}
    {#if finding.outcome === 'found'}{@render toCollect(finding)}{/if}
    <FilesTable state={incident} incident={opened.incident} {onlook} />
  {/if}
</div>

<style>
  .incident,
  .finding {
    display: grid;
    gap: var(--space-2);
    min-width: 0;
  }

  .incident {
    gap: var(--space-4);
    container-type: inline-size;
  }

  h1 {
    font-size: var(--text-lg);
    line-height: 1.3;
  }

  summary {
    cursor: pointer;
  }
</style>
