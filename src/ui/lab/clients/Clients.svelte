<!-- The run's clients: the server and the last answer of each, with buttons for requests at the shown moment. -->
<script lang="ts">
  import { joinWords } from '../../../faults/words.ts';
  import type { LabState } from '../labState.svelte.ts';
  import {
    clientStatus,
    frozenClients,
    clientsUnderLoad,
    LOCK,
    nextName,
    retryCommand,
  } from './clientViews.ts';

  interface Props {
    lab: LabState;
  }

  const { lab }: Props = $props();

  /** Pause between two writes of a steady load. So short that several are on their way at once. */
  const LOAD_EVERY_MS = 5;
  const LOAD_PATH = '/load';

  let path = $state('/hello');
  let value = $state('42');
  const done = $derived(lab.executedCommands.map(({ command }) => command));
  const loading = $derived(clientsUnderLoad(done));
  const frozen = $derived(frozenClients(done));

  const { clients } = $derived(lab);
  const next = $derived(nextName(clients));
  const servers = $derived(lab.cluster.servers);
  /** The server for a new client. Preferably a follower, since its writes take more steps that can be seen. */
  const host = $derived(
    servers.find(({ state }) => state === 'FOLLOWING') ??
      servers.find(({ state }) => state !== null),
  );

  const act = (...words: readonly string[]): void => lab.executeAndPlay(joinWords(words));
</script>

<section class="card" aria-labelledby="clients" data-testid="clients">
  <header class="row">
    <h2 id="clients">Clients</h2>
    {#if next !== null}
      <button
        class:primary={clients.length === 0}
        disabled={host === undefined}
        onclick={() => act('client', next, String(host?.sid ?? 1))}
        data-testid="add-client"
      >
        Let {next} in
      </button>
    {/if}
    {#if clients.length > 0}
      <input bind:value={path} aria-label="Path of a node" size="7" data-testid="client-path" />
      <input bind:value aria-label="Its data" size="5" data-testid="client-value" />
    {/if}
  </header>
  {#each clients as client (client.name)}
    {@const { name } = client}
    {@const retry = retryCommand(client)}
    <div class="client" data-testid="client" data-name={name}>
      <p>
        <strong>{name}</strong>
        <select
          value={String(client.server ?? '')}
          onchange={({ currentTarget }) => act('client', name, currentTarget.value)}
          aria-label="The server that {name} talks to"
        >
          {#if client.server === null}<option value="">no server</option>{/if}
          {#each servers as { sid } (sid)}<option value={String(sid)}>
              at server {sid}
            </option>{/each}
        </select>
        {#if client.hasLock}<span class="lock">has the lock</span>{/if}
        <span data-testid="belief">{clientStatus(client)}</span>
      </p>
      <div class="row verbs">
        <button onclick={() => act('create', name, path, value)}>create</button>
        <button onclick={() => act('set', name, path, value)}>set</button>
        <button onclick={() => act('read', name, path)}>read</button>
        <button onclick={() => act('sync', name, path)}>sync</button>
        <button onclick={() => act('watch', name, path)}>watch</button>
        {#if client.hasLock}
          <button onclick={() => act('delete', name, LOCK)}>unlock</button>
        {:else}
          <button
            title="Create {LOCK}, which goes with its session: only one client can"
            onclick={() => act('create', name, LOCK, name, 'ephemeral')}
          >
            lock
          </button>
        {/if}
        {#if loading.includes(name)}
          <button onclick={() => act('rest', name)}>rest</button>
        {:else}
          <button
            title="A write every {LOAD_EVERY_MS} ms"
            onclick={() => act('load', name, LOAD_PATH, String(LOAD_EVERY_MS))}
          >
            load
          </button>
        {/if}
        {#if frozen.includes(name)}
          <button class="primary" onclick={() => act('thaw', name)}>wake</button>
        {:else}
          <button
            title="Its program stands still, and nobody is told"
            onclick={() => act('freeze', name)}
          >
            freeze
          </button>
        {/if}
        {#if retry !== null}
          <button class="primary" onclick={() => lab.executeAndPlay(retry)}>try again</button>
        {/if}
      </div>
    </div>
  {/each}
</section>

<style>
  section {
    display: grid;
    flex: none;
    gap: var(--space-2);
    padding: var(--space-2) var(--space-3);
  }

  header button,
  header input,
  select,
  .verbs button {
    width: auto;
    padding: 0.1rem var(--space-2);
    font-size: var(--text-sm);
  }

  h2 {
    flex: 1;
  }

  p {
    font-size: var(--text-sm);
  }

  .verbs {
    gap: var(--space-1);
  }

  .lock {
    font-weight: 650;
  }
</style>
