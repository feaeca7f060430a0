<!-- The run's clients, with their latest replies and buttons that send requests at the moment shown. -->
<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import { joinWords } from '../../../../../faults/words.ts';
  import Menu from '../../../../../ui/base/design/Menu.svelte';
  import type { MenuAction, MenuItem } from '../../../../../ui/base/design/menuItems.ts';
  import type { LabState } from '../labState.svelte.ts';
  import {
    addedClients,
    clientStatus,
    clientsUnderLoad,
    type ClientView,
    frozenClients,
    LOCK,
    newClient,
    nextName,
    retryCommand,
  } from './clientViews.ts';

  interface Props {
    lab: LabState;
    /** Makes adding the first client the page's main action. */
    isPrimary?: boolean;
  }

  const { lab, isPrimary = false }: Props = $props();
  const id = $props.id();

  const LOAD_PATH = '/load';
  const LOAD_INTERVAL_MS = 5;

  let path = $state('/hello');
  let value = $state('42');

  const commands = $derived(lab.executedCommands.map(({ command }) => command));
  const names = $derived(addedClients(commands));
  const underLoad = $derived(clientsUnderLoad(commands));
  const frozen = $derived(frozenClients(commands));
  const newName = $derived(nextName(names));
  const { servers } = $derived(lab.cluster);
  const followers = $derived(servers.filter(({ state }) => state === 'FOLLOWING'));
  /**
   * The server for the next new client. Clients are spread over the followers, because a write through a follower
   * shows every step. Without a follower, as on a standalone server, any running server is used.
   */
  const newServer = $derived(
    followers[names.length % followers.length] ??
      servers.find(({ presence }) => presence === 'here'),
  );

  const send = (...words: readonly string[]): void => lab.executeAndPlay(joinWords(words));

  const action = (label: string, words: readonly string[], description?: string): MenuAction => ({
    label,
    description,
    onselect: () => send(...words),
  });

  const moreRequests = ({ name, hasLock }: ClientView): readonly MenuAction[] => [
    action('Delete', ['delete', name, path]),
    action('Watch', ['watch', name, path], 'Read it, and be notified of its next change'),
    action('Sync', ['sync', name, path], 'Wait until the server has caught up with the leader'),
    hasLock
      ? action('Release the lock', ['delete', name, LOCK])
      : action(
          'Take the lock',
          ['create', name, LOCK, name, 'ephemeral'],
          `Create the ephemeral znode ${LOCK}`,
        ),
  ];

  const moreItems = (client: ClientView): readonly MenuItem[] => [
    ...moreRequests(client).map((item) => ({ ...item, isDisabled: client.server === null })),
    'separator',
    ...controls(client),
  ];

  const controls = ({ name, server }: ClientView): readonly MenuItem[] => [
    underLoad.includes(name)
      ? action('Stop writing', ['rest', name])
      : action(
          'Keep writing',
          ['load', name, LOAD_PATH, String(LOAD_INTERVAL_MS)],
          `Set ${LOAD_PATH} every ${LOAD_INTERVAL_MS} ms`,
        ),
    frozen.includes(name)
      ? action('Unfreeze', ['thaw', name])
      : action('Freeze', ['freeze', name], 'Pause it, like a long garbage collection'),
    {
      label: 'Connect to',
      items: servers.map(({ sid }) => ({
        ...action(`Server ${sid}`, ['client', name, String(sid)]),
        isChecked: sid === server,
      })),
    },
  ];
</script>

{#snippet request(label: string, { server }: ClientView, words: readonly string[])}
  <button class="small" disabled={server === null} data-single-click onclick={() => send(...words)}>
    {label}
  </button>
{/snippet}

<section class="padded stack" aria-labelledby={id} data-testid="clients">
  <div class="row">
    <h2 class="grow" {id}>Clients</h2>
    {#if newName !== null}
      <button
        class={{ primary: isPrimary && names.length === 0 }}
        disabled={newServer === undefined}
        onclick={() => send('client', newName, String(newServer?.sid))}
        data-single-click
        data-testid="add-client"
      >
        <Plus />Add a client
      </button>
    {/if}
  </div>
  {#if names.length === 0}
    <p class="muted">Write a znode with a client, and watch it replicate.</p>
  {:else}
    <div class="fields">
      <label class="field small muted">
        Path<input class="mono" bind:value={path} spellcheck="false" data-testid="client-path" />
      </label>
      <label class="field small muted">
        Value<input class="mono" bind:value spellcheck="false" data-testid="client-value" />
      </label>
    </div>
  {/if}
  {#each names as name (name)}
    {const client = $derived(lab.clients.find((each) => each.name === name) ?? newClient(name))}
    {const retry = $derived(retryCommand(client))}
    <div
      class={['client', { highlight: lab.cluster.highlight.clients?.includes(name) }]}
      role="group"
      aria-label={name}
      data-testid="client"
      data-name={name}
      data-server={client.server}
    >
      <div class="row">
        <p class="row name">
          <strong class="truncate" translate="no">{name}</strong>
          <span class="muted small">
            {client.server === null ? 'not connected' : `on server ${client.server}`}
          </span>
        </p>
        <div class="requests">
          {@render request('Create', client, ['create', name, path, value])}
          {@render request('Set', client, ['set', name, path, value])}
          {@render request('Read', client, ['read', name, path])}
          <Menu class="ghost square small" label="More for {name}" items={moreItems(client)} />
        </div>
      </div>
      <p class="row small">
        <span class="status" data-testid="client-status">{clientStatus(client)}</span>
        {#if retry !== null && client.server !== null}
          <button class="link" data-single-click onclick={() => lab.executeAndPlay(retry)}>
            Retry
          </button>
        {/if}
        {#if client.hasLock}<span class="tag accent">holds the lock</span>{/if}
        {#if underLoad.includes(name)}<span class="tag">keeps writing</span>{/if}
        {#if frozen.includes(name)}<span class="tag danger">frozen</span>{/if}
      </p>
    </div>
  {/each}
</section>

<style>
  section {
    gap: var(--space-2);
  }

  .fields {
    display: grid;
    grid-template-columns: 3fr 2fr;
    gap: var(--space-2);
  }

  input {
    color: var(--text);
    font-size: var(--text-sm);
  }

  .client {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 0.125rem;
    padding: var(--space-2) var(--space-2) var(--space-2) var(--space-3);
    border: 1px solid var(--border);
    border-radius: var(--radius);
  }

  .client p {
    row-gap: 0;
  }

  .name {
    flex: 1 1 auto;
    min-width: 0;
  }

  .requests {
    display: flex;
    gap: var(--space-1);
  }

  .requests > button {
    padding-inline: 0.625rem;
  }

  .status {
    overflow-wrap: anywhere;
  }
</style>
