<!-- Reads one znode from every server, which shows the servers that are behind and the effect of `sync`. -->
<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import type { World } from '../../../../core/ports/world.ts';
  import type { Member } from '../../../../room/membership/admin.ts';
  import { formatSeatHost } from '../../../../room/membership/seats/seats.ts';
  import Dialog from '../../../base/design/Dialog.svelte';
  import Zxid from '../../../base/design/Zxid.svelte';
  import { isBehind, readCopy, type ServerCopy } from './serverCopies.ts';

  interface Props {
    world: Pick<World, 'clock' | 'network' | 'random'>;
    members: readonly Member[];
    path: string;
    onclose: () => void;
  }

  const { world, members, path: initialPath, onclose }: Props = $props();

  const STATUS_TEXTS = {
    pending: 'Reading…',
    missing: 'Does not exist',
    noReply: 'No reply. The server is frozen or has no leader.',
  } as const;

  let path = $state(untrack(() => initialPath));
  let syncFirst = $state(false);
  let rows: { readonly sid: number; copy: ServerCopy }[] = $state([]);
  const copies = $derived(rows.map(({ copy }) => copy));

  function readAll(event?: SubmitEvent): void {
    event?.preventDefault();
    rows = members
      .filter(({ presence }) => presence === 'here' || presence === 'silent')
      .map(({ sid }) => ({ sid: Number(sid), copy: { kind: 'pending' } }));
    // A late reply goes to its own row, so it cannot overwrite the result of a newer read.
    for (const row of rows) {
      const address = `${formatSeatHost(row.sid)}:2181`;
      void readCopy(world, address, path, syncFirst).then((copy) => (row.copy = copy));
    }
  }

  onMount(readAll);
</script>

<Dialog title="Compare on all servers" {onclose} testid="on-servers">
  <p class="muted">
    Each server answers reads from its own copy, which can lag behind the leader’s. After
    <code>sync</code>, it has caught up.
  </p>
  <form class="row" onsubmit={readAll}>
    <input
      class="mono grow"
      bind:value={path}
      aria-label="Path"
      autocapitalize="off"
      spellcheck="false"
      data-testid="on-servers-path"
    />
    <label class="check"><input type="checkbox" bind:checked={syncFirst} />Sync first</label>
    <button class="primary">Read</button>
  </form>
  <table>
    <thead>
      <tr>
        <th scope="col">Server</th>
        <th scope="col">Data</th>
        <th scope="col">Last change</th>
      </tr>
    </thead>
    <tbody>
      {#each rows as { sid, copy } (sid)}
        <tr data-testid="copy" data-sid={sid}>
          <th scope="row">
            {sid}
            {#if isBehind(copy, copies)}<span class="tag accent">behind</span>{/if}
          </th>
          {#if copy.kind === 'found'}
            <td>
              {#if copy.text === ''}
                <span class="muted">No data</span>
              {:else}
                <code translate="no">{copy.text}</code>
              {/if}
            </td>
            <td><Zxid value={copy.zxid} /></td>
          {:else}
            <td class="muted" colspan="2">
              {copy.kind === 'error' ? copy.reason : STATUS_TEXTS[copy.kind]}
            </td>
          {/if}
        </tr>
      {/each}
    </tbody>
  </table>
</Dialog>
