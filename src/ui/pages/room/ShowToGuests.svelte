<!--
  The host's **Show to guests** button in a replay. Guests see the replay only while this component
  is mounted, so showing ends when the host returns to the live view.
-->
<script lang="ts">
  import Presentation from '@lucide/svelte/icons/presentation';
  import { onDestroy } from 'svelte';
  import { referToReplay } from '../../../events/narration/index.ts';
  import { releaseFocusAfterClick } from '../../base/util/releaseFocus.ts';
  import type { ReplayPlayer } from '../../views/replay/replayPlayer.svelte.ts';
  import { countViewers } from '../../snapshot/seatOwners.ts';
  import type { RoomState } from './roomState.svelte.ts';

  interface Props {
    room: RoomState;
    player: ReplayPlayer;
  }

  const { room, player }: Props = $props();

  // The page's room never changes.
  // svelte-ignore state_referenced_locally
  const { shownReplays } = room.server.roomControl;

  let isShowing = $state(false);

  const reference = $derived(
    referToReplay(player.request.subject.kind, player.replay, player.index),
  );
  /**
   * Only guests' tabs can follow a replay. An audience's phones have no diagram, and a Node process
   * has no page.
   */
  const hasFollowers = $derived(
    countViewers(room.members) > 0 ||
      room.snapshot.room.seats.some(
        ({ owner, isAbsent, device }) => owner === 'guest' && !isAbsent && device !== 'Node',
      ),
  );

  $effect(() => shownReplays.show(isShowing ? reference : null));
  onDestroy(() => shownReplays.show(null));
</script>

{#if isShowing}
  <span class="small followers" role="status" data-testid="follower-count">
    {room.followerCount} following
  </span>
{/if}
{#if isShowing || (hasFollowers && reference !== null)}
  <button
    class={{ isShowing }}
    title="The guests’ pages open this replay, and move with your steps."
    onclick={() => (isShowing = !isShowing)}
    onclickcapture={releaseFocusAfterClick}
    data-testid="show-to-guests"
  >
    <Presentation />{isShowing ? 'Stop showing' : 'Show to guests'}
  </button>
{/if}

<style>
  .followers {
    white-space: nowrap;
  }

  .isShowing {
    border-color: var(--accent);
    background: var(--accent-soft);
    color: var(--accent);
  }

  @container (width < 29rem) {
    button :global(svg) {
      display: none;
    }
  }
</style>
