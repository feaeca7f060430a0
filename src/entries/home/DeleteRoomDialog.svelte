<!-- Asks, and then deletes what this browser has of a room: its servers' data, and its link with the secret. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { errorMessage } from '../../core/base/errors.ts';
  import { deleteRoomData, listHeldVoters } from '../../platform/browser/disk/roomData.ts';
  import Dialog from '../../ui/base/design/Dialog.svelte';
  import Notice from '../../ui/base/design/Notice.svelte';
  import { ifStorageWorks } from '../../ui/base/util/linkCopies.ts';
  import { isRoomOpen } from '../../ui/base/util/openRooms.ts';
  import { forgetRoom, formatRoomName } from '../../ui/base/util/recentRooms.ts';

  interface Props {
    room: string;
    onclose: () => void;
  }

  const { room, onclose }: Props = $props();

  const IS_OPEN = 'This room is open in a tab of this browser. Close its tabs, and try again.';

  /** Null until it is known. */
  let voters: readonly number[] | null = $state.raw(null);
  let problem: string | null = $state(null);
  let isDeleting = $state(false);

  onMount(async () => {
    if (await isRoomOpen(room)) problem = IS_OPEN;
    voters = (await ifStorageWorks(() => listHeldVoters(room))) ?? [];
  });

  async function deleteRoom(): Promise<void> {
    isDeleting = true;
    try {
      problem = (await isRoomOpen(room)) ? IS_OPEN : null;
      if (problem !== null) return;
      if (typeof indexedDB === 'object') await deleteRoomData(room);
      forgetRoom(room);
      onclose();
    } catch (error) {
      problem = `The browser could not delete the room: ${errorMessage(error)}`;
    } finally {
      isDeleting = false;
    }
  }
</script>

{#if voters !== null}
  <Dialog title="Delete room {formatRoomName(room)}?" {onclose} testid="delete-room">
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
      <button onclick={onclose}>Cancel</button>
      <button class="primary danger" disabled={isDeleting} onclick={deleteRoom}>Delete</button>
    {/snippet}
  </Dialog>
{/if}
