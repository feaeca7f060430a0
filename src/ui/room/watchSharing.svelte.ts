/** Follows the room server's sharing while the Invite dialog is closed. Call it while a component initialises. */

import { untrack } from 'svelte';
import type { RoomState } from './roomState.svelte.ts';
import { SharingState } from './sharingState.svelte.ts';

export function watchSharing(room: RoomState, isNewRoom: boolean): void {
  const { server } = room;
  if (server.right !== 'control') return;
  const sharing = new SharingState();
  /** The room was just created, and the room server has yet to say whether it is shared. */
  let isUndecided = $state(isNewRoom);
  let wasShared = $state(false);
  // Sharing switches that setting on. Other rooms need no connection to the control port.
  const isWatching = $derived(
    room.roomServerProblem === null && (isUndecided || wasShared || room.viewersCannotEdit),
  );

  $effect(() => (isWatching ? sharing.connect(server.shareUrl) : undefined));
  $effect(() => {
    const { isLoading, status, guestUrl } = sharing;
    if (isLoading) return;
    untrack(() => {
      // The setting is in force even if this browser cannot store it.
      if (isUndecided && status?.isSetByPage === true)
        server.roomControl.setViewersCannotEdit(true).catch(reportError);
      isUndecided = false;
      if (status === null) return;
      const isShared = guestUrl !== null;
      if (isShared !== wasShared) room.hasSharingEnded = !isShared;
      wasShared = isShared;
    });
  });
}
