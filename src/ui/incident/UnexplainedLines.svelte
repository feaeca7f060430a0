<!-- The warnings and errors that no cause accounts for, grouped and counted. Each opens its first line in the file. -->
<script lang="ts">
  import type { UnexplainedLines } from '../../inspect/logs/incident.ts';
  import { timeOfDay } from '../util/timeText.ts';
  import type { IncidentState } from './incidentState.svelte.ts';
  import OriginalLines from './OriginalLines.svelte';

  interface Props {
    incident: IncidentState;
    groups: readonly UnexplainedLines[];
    isOpen: boolean;
  }

  const { incident, groups, isOpen }: Props = $props();

  const FIRST_SHOWN_COUNT = 10;

  let isAllShown = $state(false);
  let selected: UnexplainedLines | null = $state.raw(null);

  const totalCount = $derived(groups.reduce((sum, { count }) => sum + count, 0));
  const shown = $derived(isAllShown ? groups : groups.slice(0, FIRST_SHOWN_COUNT));

  function whereAndWhen({ servers, span }: UnexplainedLines): string {
    const names = (incident.opened?.incident.servers ?? [])
      .filter(({ server }) => servers.includes(server))
      .map(({ name }) => name);
    const times = new Set([span.fromMs, span.toMs].map(timeOfDay));
    return `${names.join(', ')} · ${[...times].join(' – ')}`;
  }

  function select(group: UnexplainedLines): void {
    selected = selected === group ? null : group;
    incident.opened?.film.show(group.span.fromMs);
  }
</script>

<details open={isOpen} data-testid="unexplained">
  <summary>Unexplained warnings and errors ({totalCount})</summary>
  <ul>
    {#each shown as group (group)}
      <li data-testid="unexplained-group">
        <button class="pick" aria-expanded={selected === group} onclick={() => select(group)}>
          <strong class="count">{group.count} × {group.level.toUpperCase()}</strong>
          <span class="lines">
            <span class="mono">{group.message}</span>
            {#if group.exception !== null}<span class="mono">{group.exception}</span>{/if}
            <span class="muted">{whereAndWhen(group)}</span>
          </span>
        </button>
        {#if selected === group}
          <OriginalLines
            place={group.place}
            path={incident.opened?.incident.files[group.place.file]?.path ?? ''}
            linesAround={(...request) => incident.linesAround(...request)}
          />
        {/if}
      </li>
    {/each}
  </ul>
  {#if shown.length < groups.length}
    <button onclick={() => (isAllShown = true)}>Show all {groups.length} messages</button>
  {/if}
</details>

<style>
  details,
  li {
    min-width: 0;
  }

  summary {
    cursor: pointer;
  }

  ul {
    display: grid;
    gap: var(--space-1);
    margin: var(--space-2) 0;
    padding: 0;
    list-style: none;
    font-size: var(--text-sm);
  }

  .pick {
    display: flex;
    align-items: baseline;
    gap: var(--space-3);
  }

  .count {
    flex: none;
    min-width: 6em;
  }

  .lines {
    display: grid;
    min-width: 0;
    overflow-wrap: anywhere;
  }
</style>
