/** Follows the room server's sharing while the Invite dialog is closed. Call it while a component initialises. */

import { untrack } from 'svelte';
import type { RoomTab } from '../../../platform/browser/roomTab.ts';
import type { Member } from '../../../room/membership/admin.ts';
import type { SharingStatus } from '../../../room/membership/signalling/sharingMessages.ts';
import { GuestAddresses } from './guestAddresses.ts';
import { SharingState } from './sharingState.svelte.ts';

/** The part of a room's state that sharing reads and updates. */
interface SharedRoom {
  readonly server: RoomTab;
  readonly members: readonly Member[];
  readonly roomServerProblem: string | null;
  readonly isInviting: boolean;
  readonly isShared: boolean | undefined;
  isSharingAgain: boolean;
  hasSharingEnded: boolean;
  addressProblem: string | null;
  addressChange: string | null;
}

export function watchSharing(room: SharedRoom, isNewRoom: boolean): void {
  const { server } = room;
  if (server.right !== 'control') return;
  const sharing = new SharingState();
  const guests = new GuestAddresses(server.room);
  /** The room was just created, and the room server has yet to say whether it is shared. */
  let isUndecided = $state(isNewRoom);
  let wasShared = false;
  /**
   * Null while the room server's status is unknown, so that a restart of the room server does not
   * shut anyone out.
   */
  let wasStoppable: boolean | null = null;
  /**
   * True if the Invite dialog has already shut the viewers out, which it does before the sharing
   * status changes. They must not be shut out a second time, because the host may have let them
   * back in meanwhile.
   */
  let hasShutOut = false;
  let mayBeShared = $state(guests.hasSeats);
  const hasRoomServer = $derived(room.roomServerProblem === null);
  // Whether to always connect to the room server's control port. If false, the page connects only
  // if the server is already public, as after a command-line option.
  const needsStatus = $derived(isUndecided || mayBeShared);
  const addressProblem = $derived(sharing.status && describeDeadAddress(sharing.status));

  $effect(() => server.onChange(() => (hasShutOut ||= server.roomControl.isShared === false)));
  $effect(() => {
    if (room.isInviting || room.isShared !== undefined) mayBeShared = true;
  });
  $effect(() =>
    hasRoomServer ? sharing.connect(server.shareUrl, { onlyIfPublic: !needsStatus }) : undefined,
  );
  $effect(() => {
    const { isLoading, status, guestUrl, isStoppable } = sharing;
    if (isLoading) return;
    untrack(() => {
      // Sharing applies to the whole room server, so it may have changed in another room's tab.
      const hasChanged = isStoppable
        ? wasStoppable !== true
        : wasStoppable === true && !hasShutOut && status !== null && status.tunnel === undefined;
      // Only log a failure, because the setting takes effect even if this browser cannot store it.
      if (hasChanged && server.roomControl.isShared !== isStoppable)
        server.roomControl.setShared(isStoppable).catch(reportError);
      if (hasChanged) hasShutOut = false;
      wasStoppable = status === null ? null : isStoppable;
      isUndecided = false;
      if (status === null) return;
      const isShared = guestUrl !== null;
      // Do not say that sharing has ended if a tunnel has failed. Another notice gives the cause of
      // that failure.
      if (isShared !== wasShared) room.hasSharingEnded = !isShared && status.tunnel === undefined;
      wasShared = isShared;
      mayBeShared ||= isShared;
    });
  });
  $effect(() => {
    room.addressProblem = addressProblem;
  });
  $effect(() => {
    if (!room.isSharingAgain) return;
    room.isSharingAgain = false;
    // Restart only a failed tunnel. Replacing a running tunnel would disconnect its guests, so the
    // dialog asks first.
    if (sharing.status?.tunnel?.state === 'failed') void sharing.change({ kind: 'startTunnel' });
  });
  // Once the user has dismissed a tunnel's failure, make the room server forget it. Otherwise every
  // new tab would show the failure again.
  $effect(() => {
    if (room.addressProblem === null && untrack(() => sharing.status?.tunnel?.state) === 'failed')
      void sharing.change({ kind: 'stopTunnel' });
  });
  $effect(() => {
    const { status } = sharing;
    if (status !== null) guests.noteMembers(room.members, status);
    room.addressChange = status && guests.explainEmptySeats(room.members, status);
  });
}

function describeDeadAddress({ tunnel, check }: SharingStatus): string | null {
  if (tunnel?.state === 'failed') return tunnel.problem;
  if (check?.isUncertain === true) return null;
  return check?.hasWorked === true || tunnel !== undefined ? (check?.problem ?? null) : null;
}
