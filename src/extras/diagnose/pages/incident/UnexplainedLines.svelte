<!-- The warnings and errors that no cause explains, grouped and counted. Selecting a group shows its first line. -->
<script lang="ts">
  import type { Incident, UnexplainedLines } from '../../incident.ts';
  import { timeOfDay } from '../../../../ui/base/util/timeText.ts';
  import type { IncidentReplay } from './incidentReplay.ts';
  import type { IncidentState } from './incidentState.svelte.ts';
  import OriginalLines from './OriginalLines.svelte';

  interface Props {
    analysis: IncidentState;
    incident: Incident;
    replay: IncidentReplay;
  }

  const { analysis, incident, replay }: Props = $props();

  const INITIAL_GROUP_COUNT = 10;

  let showsAll = $state(false);
  let selected: UnexplainedLines | null = $state.raw(null);

  const groups = $derived(incident.finding.unexplained);
  const lineCount = $derived(groups.reduce((sum, { count }) => sum + count, 0));
  const shown = $derived(showsAll ? groups : groups.slice(0, INITIAL_GROUP_COUNT));

  function describeOrigin({ servers, span }: UnexplainedLines): string {
    const names = incident.servers.filter(({ server }) => servers.includes(server));
    const times = new Set([span.fromMs, span.toMs].map(timeOfDay));
    return `${names.map(({ name }) => name).join(', ')} · ${[...times].join(' to ')}`;
  }

  function toggle(group: UnexplainedLines): void {
    selected = selected === group ? null : group;
    replay.show(group.span.fromMs);
  }
</script>

<details open={incident.finding.outcome === 'cannotTell'} data-testid="unexplained">
  <summary>Unexplained warnings and errors ({lineCount.toLocaleString('en')})</summary>
  <ul class="stack">
    {#each shown as group (group)}
      <li data-testid="unexplained-group">
        <button class="pick small" aria-expanded={selected === group} onclick={() => toggle(group)}>
          <span class="row muted">
            <span class={['tag', { danger: group.level === 'error' }]}>
              {group.count} × {group.level.toUpperCase()}
            </span>
            {describeOrigin(group)}
          </span>
          <span class="mono" translate="no">{group.message}</span>
          {#if group.exception !== null}
            <span class="mono" translate="no">
              {group.exception}
            </span>
          {/if}
        </button>
        {#if selected === group}<OriginalLines {analysis} location={group.place} />{/if}
      </li>
    {/each}
  </ul>
  {#if shown.length < groups.length}
    <button class="link" onclick={() => (showsAll = true)}>
      Show all {groups.length} messages
    </button>
  {/if}
</details>

<style>
  ul {
    gap: var(--space-1);
    margin: var(--space-2) calc(-1 * var(--space-2));
    padding: 0;
    list-style: none;
    overflow-wrap: anywhere;
  }

  button.pick {
    gap: 0.125rem;
  }
</style>
