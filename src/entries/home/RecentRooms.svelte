<!-- The rooms that this browser has joined, newest first. -->
<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import IconButton from '../../ui/base/design/IconButton.svelte';
  import { forgetRoom, listRecentRooms } from '../../ui/base/util/recentRooms.ts';

  const VISIT_TIME = new Intl.DateTimeFormat('en', { dateStyle: 'medium', timeStyle: 'short' });

  let rooms = $state.raw(listRecentRooms());

  function forget(url: string): void {
    forgetRoom(url);
    rooms = listRecentRooms();
  }
</script>

{#if rooms.length > 0}
  <section class="row" aria-labelledby="recent-rooms" data-testid="recent-rooms">
    <h2 id="recent-rooms">Recent rooms</h2>
    {#each rooms as { url, name, lastVisitedMs } (url)}
      <div class="room">
        <a href={url}>
          <span>Room <span class="mono" translate="no">{name}</span></span>
          <span class="muted small">{VISIT_TIME.format(lastVisitedMs)}</span>
        </a>
        <IconButton
          class="ghost small"
          icon={X}
          label="Remove room {name} from this list"
          onclick={() => forget(url)}
        />
      </div>
    {/each}
  </section>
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

  a {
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
