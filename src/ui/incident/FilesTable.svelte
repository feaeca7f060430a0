<!-- The files with the servers they are of, and the servers' clocks. Both can be corrected. -->
<script lang="ts">
  import type { Incident, IncidentFile, ServerClock } from '../../inspect/logs/incident.ts';
  import { counted } from '../../events/sentence.ts';
  import { dateAndTime, timeOfDay } from '../util/timeText.ts';
  import type { IncidentState } from './incidentState.svelte.ts';
  import { ZONES, zoneText } from './zones.ts';

  interface Props {
    state: IncidentState;
    incident: Incident;
    onlook: (dataPaths: readonly string[]) => void;
  }

  const { state, incident, onlook }: Props = $props();

  const KINDS = {
    log: 'text log',
    collector: 'garbage collection',
    status: 'status',
    configuration: 'configuration',
    data: 'data directory',
    other: 'not read',
  } as const;

  const unread = $derived(incident.files.filter(({ problem }) => problem !== null));
  const data = $derived(incident.files.filter(({ kind }) => kind === 'data'));
  /** Times without a zone matter only beside others that have one. */
  const assumedZone = $derived.by(() => {
    const zones = incident.files
      .filter(({ span }) => span !== null)
      .map(({ assumedZoneMinutes }) => assumedZoneMinutes);
    return zones.includes(null) ? (zones.find((zone) => zone !== null) ?? null) : null;
  });

  const myidOf = ({ server }: IncidentFile): number | null =>
    incident.servers.find((each) => each.server === server)?.myid ?? server;

  function clockText({ source, uncertaintyMs }: ServerClock): string {
    if (source === 'reference') return 'the others are compared with it';
    if (source === 'assumed') return 'nothing tells how it differs';
    if (source === 'chosen') return 'as you said';
    return uncertaintyMs === null ? 'estimated' : `estimated, ± ${uncertaintyMs / 1000} s`;
  }
</script>

<section class="card" aria-labelledby="files" data-testid="incident-files">
  <h2 id="files">Files and clocks</h2>
  {#if unread.length > 0}
    <p class="problem" data-testid="unread">
      {unread.length} of {counted(incident.files.length, 'file')} could not be read, or only in part.
    </p>
  {/if}
  {#if data.length > 0}
    <p>
      <button onclick={() => onlook(data.map(({ path }) => path))} data-testid="look-into-data">
        Look into the transactions
      </button>
      in {counted(data.length, 'file')} of data directories
    </p>
  {/if}
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="wide" tabindex="0" role="region" aria-label="Files">
    <table>
      <thead>
        <tr>
          <th scope="col">File</th>
          <th scope="col">Of server</th>
          <th scope="col">How that is known</th>
          <th scope="col">What it covers</th>
        </tr>
      </thead>
      <tbody>
        {#each incident.files as file, index (index)}
          <tr data-testid="incident-file">
            <th scope="row">
              <code>{file.path}</code>
              <span class="muted">{KINDS[file.kind]}</span>
              {#if file.problem !== null}<span class="problem">{file.problem}</span>{/if}
            </th>
            <td>
              <input
                type="number"
                min="0"
                max="255"
                value={myidOf(file)}
                placeholder="?"
                aria-label="The server that {file.path} is of"
                onchange={({ currentTarget: { valueAsNumber } }) => {
                  if (Number.isInteger(valueAsNumber)) {
                    void state.correct({ servers: { [index]: valueAsNumber } });
                  }
                }}
              />
            </td>
            <td class="muted">{file.serverReason}</td>
            <td>
              {#if file.span !== null}
                {dateAndTime(file.span.fromMs)} to {timeOfDay(file.span.toMs)}
              {/if}
            </td>
          </tr>
        {/each}
      </tbody>
    </table>
  </div>
  <div class="row clocks">
    {#each incident.servers as { server, name, clock } (server)}
      <label>
        Add to the clock of {name.replace(/^Server/, 'server')}
        <span class="row">
          <input
            type="number"
            step="0.001"
            value={clock.offsetMs / 1000}
            onchange={({ currentTarget: { valueAsNumber } }) => {
              if (Number.isFinite(valueAsNumber)) {
                void state.correct({ offsetsMs: { [server]: Math.round(valueAsNumber * 1000) } });
              }
            }}
          />
          s
        </span>
        <span class="muted">{clockText(clock)}</span>
      </label>
    {/each}
    {#if assumedZone !== null}
      <label>
        Logs that name no time zone are in
        <select
          value={assumedZone}
          onchange={({ currentTarget }) =>
            void state.correct({ zoneMinutes: Number(currentTarget.value) })}
        >
          {#each [...new Set([...ZONES, assumedZone])].sort((a, b) => a - b) as zone (zone)}
            <option value={zone}>{zoneText(zone)}</option>
          {/each}
        </select>
      </label>
    {/if}
  </div>
</section>

<style>
  section {
    display: grid;
    gap: var(--space-3);
    min-width: 0;
  }

  /* On a phone the table scrolls. */
  table {
    min-width: 44rem;
  }

  th[scope='row'] {
    font-weight: normal;
  }

  th > * {
    display: block;
  }

  td input {
    width: 4.5rem;
  }

  .clocks {
    gap: var(--space-3) var(--space-6);
    align-items: start;
    font-size: var(--text-sm);
  }

  .clocks input {
    width: 7rem;
  }

  label > .muted {
    display: block;
  }
</style>
