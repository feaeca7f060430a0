<!--
  The result of analysing an incident: its causes, the warnings that no cause explains, and what to collect next time.
-->
<script lang="ts">
  import type { Incident } from '../../incident.ts';
  import Notice from '../../../../ui/base/design/Notice.svelte';
  import CauseCard from './CauseCard.svelte';
  import type { IncidentReplay } from './incidentReplay.ts';
  import type { IncidentState } from './incidentState.svelte.ts';
  import UnexplainedLines from './UnexplainedLines.svelte';

  interface Props {
    analysis: IncidentState;
    incident: Incident;
    replay: IncidentReplay;
    note: string | null;
  }

  const { analysis, incident, replay, note }: Props = $props();

  const { outcome, summary, causes, unexplained, collect } = $derived(incident.finding);
  const unreadCount = $derived(incident.files.filter(({ problem }) => problem !== null).length);
  /** The servers that the replay shows under another number, because they share a `myid` or have a very large one. */
  const renumbered = $derived(
    incident.servers.filter(
      ({ server, myid, largeMyid }) =>
        largeMyid !== undefined || (myid !== null && myid !== server),
    ),
  );
</script>

<div class="scroll stack" data-testid="finding" data-outcome={outcome}>
  {#if summary !== causes[0]?.title}<h2>{summary}</h2>{/if}
  {#each causes as cause, index (cause)}
    <CauseCard {analysis} {replay} {cause} isFirst={index === 0} />
  {/each}
  {#if unreadCount > 0}
    <Notice tone="danger" role={null} data-testid="unread">
      {unreadCount} of {incident.files.length} files could not be read in full. The Files tab says
      why.
    </Notice>
  {/if}
  {#if unexplained.length > 0}
    <UnexplainedLines {analysis} {incident} {replay} />
  {/if}
  {#if collect.length > 0 && outcome !== 'nothingWrong'}
    <details open={outcome === 'cannotTell'} data-testid="collect">
      <summary>What to collect next time</summary>
      <ul>
        {#each collect as advice (advice)}<li>{advice}</li>{/each}
      </ul>
    </details>
  {/if}
  {#each renumbered as { server, name } (server)}
    <p class="muted small">{name} appears as server {server} in the replay.</p>
  {/each}
  {#if note !== null}<p class="muted small" data-testid="sample-note">{note}</p>{/if}
</div>

<style>
  .scroll {
    padding: var(--space-4);
  }

  h2 {
    font-size: var(--text-lg);
    line-height: 1.3;
  }

  ul {
    margin: var(--space-2) 0 0;
    padding-inline-start: var(--space-6);
  }
</style>
