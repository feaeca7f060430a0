<!-- Asks, and then deletes what this browser has of a room: its servers' data, and its link with the secret. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { errorMessage } from '../../core/base/errors.ts';
  import { deleteRoomData, listHeldVoters } from '../../platform/browser/disk/roomData.ts';
  import Dialog from '../../ui/base/design/Dialog.svelte';
  import Notice from '../../ui/base/design/Notice.svelte';
  import { ifStorageWorks, type ListedRoom } from '../../ui/base/rooms/linkCopies.ts';
  import { ifRoomClosed, readRoomLock } from '../../ui/base/rooms/openRooms.ts';
  import { forgetRoom, formatRoomName } from '../../ui/base/rooms/recentRooms.ts';

  interface Props {
    entry: ListedRoom;
    onclose: () => void;
  }

  const { entry, onclose }: Props = $props();

  const LOCK_PROBLEMS = {
    free: null,
    held: 'This room is open in a tab of this browser. Close its tabs, and try again.',
    silent:
      'A tab of this browser does not answer, and may be running this room. Close it, and try again.',
  };

  // svelte-ignore state_referenced_locally
  const { room } = entry;
  /** Null until it is known. */
  let voters: readonly number[] | null = $state.raw(null);
  let problem: string | null = $state(null);
  /** A deletion can be cancelled only until it has the lock. */
  let step: 'asking' | 'locking' | 'deleting' | 'cancelled' = $state('asking');
  /** This dialog's own look at the lock must not count as a tab that holds it. */
  let checked: Promise<unknown> | undefined;

  onMount(async () => {
    checked = ifStorageWorks(async () => (problem = LOCK_PROBLEMS[await readRoomLock(room)]));
    voters = (await ifStorageWorks(() => listHeldVoters(room))) ?? [];
  });

  async function deleteRoom(): Promise<void> {
    step = 'locking';
    try {
      await checked;
      const lock = await ifRoomClosed(room, async () => {
        if (step === 'cancelled') return;
        step = 'deleting';
        if (typeof indexedDB === 'object') await deleteRoomData(room);
        forgetRoom(room);
        onclose();
      });
      problem = LOCK_PROBLEMS[lock];
    } catch (error) {
      problem = `The browser could not delete the room: ${errorMessage(error)}`;
    } finally {
      step = 'asking';
    }
  }

  function cancel(): void {
    if (step === 'deleting') return;
    step = 'cancelled';
    onclose();
  }
</script>

{#if voters !== null}
  <Dialog title="Delete room {formatRoomName(room)}?" onclose={cancel} testid="delete-room">
    {#if entry.isRestored}<p>It is a restored copy.</p>{/if}
    {#if entry.topLevel?.count === 0}
      <p>When this browser last saw it, it had no znodes besides /zookeeper.</p>
    {:else if entry.topLevel !== undefined}
      {const { paths, count } = $derived(entry.topLevel)}
      <p class="znodes">
        Top-level znodes when this browser last saw it:
        <code translate="no">{paths.join(', ')}</code>
        {#if count > paths.length}and {count - paths.length} more{/if}
      </p>
    {/if}
    <p>
      This deletes the room’s data and its link from this browser, and cannot be undone. Other
      browsers keep theirs.
    </p>
    {#if voters.length > 0}
      {const sids = $derived(new Intl.ListFormat('en-GB').format(voters.map(String)))}
      <p>
        <strong>
          {voters.length === 1
            ? `This browser has the seat of server ${sids}, a voter.`
            : `This browser has the seats of servers ${sids}, which are voters.`}
        </strong>
        The room needs a majority of its voters to run.
      </p>
    {/if}
    {#if problem !== null}<Notice tone="danger">{problem}</Notice>{/if}
    {#snippet footer()}
      <button disabled={step === 'deleting'} onclick={cancel}>Cancel</button>
      <button class="primary danger" disabled={step !== 'asking'} onclick={deleteRoom}>
        Delete
      </button>
    {/snippet}
  </Dialog>
{/if}

<style>
  .znodes {
    overflow-wrap: anywhere;
  }
</style>
