<!-- The two views of this server's disk, loaded when they are opened: its files now, and their history. -->
<script lang="ts">
  import type { Admin, Member, TabServerStatus } from '../../room/membership/admin.ts';
  import LoadError from '../design/LoadError.svelte';
  import type { SessionSource } from '../state/roomSessions.ts';
  import { roomViews } from './roomViews.svelte.ts';
  import StorageNote from '../storage/PersistenceNote.svelte';

  interface Props {
    server: Admin;
    status: TabServerStatus;
    members: readonly Member[];
    sessions: SessionSource;
    /** This browser had no data of the room at this address. */
    isFirstVisit: boolean;
  }

  const { server, status, members, sessions, isFirstVisit }: Props = $props();

  const isAlone = $derived(
    members.every(({ isSelf, presence }) => isSelf || presence === 'absent'),
  );
</script>

<section class="card row" aria-labelledby="disk">
  <h2 id="disk">This server’s disk</h2>
  <StorageNote isEmptied={isFirstVisit && isAlone} />
  <div class="row">
    <button
      id="open-storage"
      aria-pressed={roomViews.storage}
      onclick={() => (roomViews.storage = !roomViews.storage)}
    >
      Storage
    </button>
    <button
      id="open-history"
      aria-pressed={roomViews.history}
      onclick={() => (roomViews.history = !roomViews.history)}
    >
      History
    </button>
  </div>
</section>
{#if roomViews.storage}
  {#await import('../storage/StorageView.svelte')}
    <p role="status">Opening the storage …</p>
  {:then { default: StorageView }}
    <StorageView {server} {status} {members} />
  {:catch}
    <LoadError />
  {/await}
{/if}
{#if roomViews.history}
  {#await import('../history/HistoryView.svelte')}
    <p role="status">Opening the history …</p>
  {:then { default: HistoryView }}
    <HistoryView {server} {status} {members} {sessions} />
  {:catch}
    <LoadError />
  {/await}
{/if}

<style>
  section {
    justify-content: space-between;
  }
</style>
