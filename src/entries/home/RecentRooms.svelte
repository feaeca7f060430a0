<!-- The rooms of which this browser has a link or data, newest first. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import Lazy from '../../ui/base/design/Lazy.svelte';
  import { restoreVisits } from '../../ui/base/util/linkCopies.ts';
  import { formatRoomName, listRecentRooms } from '../../ui/base/util/recentRooms.ts';

  const VISIT_TIME = new Intl.DateTimeFormat('en', { dateStyle: 'medium', timeStyle: 'short' });
  const SHORT_COUNT = 8;

  const loadDialog = () => import('./DeleteRoomDialog.svelte');

  let linked = $state.raw(listRecentRooms());
  let roomsWithData: readonly string[] = $state.raw([]);
  let showsAll = $state(false);
  let roomToDelete: string | null = $state(null);

  const rooms = $derived([
    ...linked,
    ...roomsWithData
      .filter((id) => !linked.some(({ room }) => room === id))
      .map((room) => ({ room, url: null })),
  ]);

  async function refresh(): Promise<void> {
    roomsWithData = await restoreVisits();
    linked = listRecentRooms();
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
    {#each showsAll ? rooms : rooms.slice(0, SHORT_COUNT) as entry (entry.room)}
      {const name = $derived(formatRoomName(entry.room))}
      <div class="room">
        <svelte:element this={entry.url === null ? 'span' : 'a'} class="label" href={entry.url}>
          <span>Room <span class="mono" translate="no">{name}</span></span>
          <span class="muted small">
            {entry.url === null ? 'Data without a link' : VISIT_TIME.format(entry.lastVisitedMs)}
          </span>
        </svelte:element>
        <button
          class="ghost small"
          aria-label="Delete room {name}…"
          onclick={() => (roomToDelete = entry.room)}
        >
          Delete…
        </button>
      </div>
    {/each}
    {#if rooms.length > SHORT_COUNT}
      <button class="link" onclick={() => (showsAll = !showsAll)}>
        {showsAll ? 'Show fewer' : `Show all ${rooms.length}`}
      </button>
    {/if}
  </section>
{/if}
{#if roomToDelete !== null}
  {const room = $derived(roomToDelete)}
  <Lazy name="the dialog" load={loadDialog}>
    {#snippet children({ default: DeleteRoomDialog })}
      <DeleteRoomDialog {room} onclose={closeDialog} />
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
