<!-- The rooms of which this browser has a link or data, newest first. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import Lazy from '../../ui/base/design/Lazy.svelte';
  import { type ListedRoom, loadRoomList } from '../../ui/base/rooms/linkCopies.ts';
  import { formatRoomName, listRecentRooms } from '../../ui/base/rooms/recentRooms.ts';

  interface Props {
    /** How many are listed until the user asks for all. */
    shortCount: number;
  }

  const { shortCount }: Props = $props();

  const VISIT_TIME = new Intl.DateTimeFormat('en', { dateStyle: 'medium', timeStyle: 'short' });

  const loadDialog = () => import('./DeleteRoomDialog.svelte');

  /** IndexedDB answers later, and adds to these. */
  let rooms: readonly ListedRoom[] = $state.raw(
    listRecentRooms().map((visit) => ({ room: visit.room, visit })),
  );
  let showsAll = $state(false);
  let roomToDelete: string | null = $state(null);

  const entryToDelete = $derived(rooms.find(({ room }) => room === roomToDelete));

  async function refresh(): Promise<void> {
    rooms = await loadRoomList();
  }

  /** The room may have changed since the list was read. */
  function openDialog(room: string): void {
    roomToDelete = room;
    void refresh();
  }

  function closeDialog(): void {
    roomToDelete = null;
    void refresh();
  }

  onMount(refresh);
</script>

{#if rooms.length > 0}
  <section class="row" aria-labelledby="recent-rooms" data-testid="recent-rooms">
    <h2 id="recent-rooms">Recent rooms</h2>
    {#each showsAll ? rooms : rooms.slice(0, shortCount) as entry (entry.room)}
      {const name = $derived(formatRoomName(entry.room))}
      <div class="room">
        <svelte:element
          this={entry.visit === null ? 'span' : 'a'}
          class="label"
          href={entry.visit?.url}
        >
          <span>Room <span class="mono" translate="no">{name}</span></span>
          {#if entry.isRestored}<span class="small">Restored copy</span>{/if}
          <span class="muted small">
            {entry.visit === null
              ? 'Data without a link'
              : VISIT_TIME.format(entry.visit.lastVisitedMs)}
          </span>
        </svelte:element>
        <button
          class="ghost small"
          aria-label="Delete room {name}…"
          onclick={() => openDialog(entry.room)}
          data-destructive
        >
          Delete…
        </button>
      </div>
    {/each}
    {#if rooms.length > shortCount}
      <button class="link" onclick={() => (showsAll = !showsAll)}>
        {showsAll ? 'Show fewer' : `Show all ${rooms.length}`}
      </button>
    {/if}
  </section>
{/if}
{#if entryToDelete !== undefined}
  {const entry = $derived(entryToDelete)}
  <Lazy name="the dialog" load={loadDialog} oncancel={closeDialog}>
    {#snippet children({ default: DeleteRoomDialog })}
      <DeleteRoomDialog {entry} onclose={closeDialog} />
    {/snippet}
  </Lazy>
{/if}

<style>
  h2 {
    margin-right: var(--space-2);
  }

  .room {
    display: flex;
    align-items: center;
    padding-right: var(--space-1);
    border: 1px solid var(--border);
    border-radius: var(--radius);
    background: var(--surface);
  }

  .label {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--space-2);
    align-items: baseline;
    padding: 0.375rem var(--space-1) 0.375rem var(--space-3);
    text-decoration: none;
  }

  .mono {
    font-weight: 600;
  }
</style>
