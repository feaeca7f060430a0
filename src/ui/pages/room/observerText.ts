/** Tells the user why this tab's server has no vote. Pure. */

import type { RoomRight } from '../../../room/membership/invites/roomLink.ts';
import { areSeatsTaken } from '../../base/util/isSeatFree.ts';
import type { RoomSnapshot } from '../../snapshot/roomSnapshot.ts';
import { BARE_ADDRESS } from './bareAddress.ts';
import { listReclaims } from './voterChanges.ts';

/** Null if this tab's server is a voter, or if the tab is a viewer, whose header says so. */
export function describeObserver(
  snapshot: RoomSnapshot,
  { right, hasBareAddress }: { readonly right: RoomRight; readonly hasBareAddress: boolean },
): string | null {
  const { members } = snapshot.room;
  if (hasBareAddress && !areSeatsTaken(members)) return BARE_ADDRESS;
  const self = members.find(({ isSelf }) => isSelf);
  if (self?.kind !== 'observer') return null;
  const reclaim = listReclaims(snapshot).find(({ command }) =>
    command.members.includes(Number(self.sid)),
  );
  // Put the action first, because a phone shows only the start of the notice.
  if (reclaim !== undefined)
    return `Press Replace on server ${reclaim.sid} to give this tab its vote. That server is absent, and this tab is an observer.`;
  if (right === 'control')
    return 'This tab is an observer: it copies the data but has no vote. You can make it a voter in its ⋯ menu.';
  return areSeatsTaken(members)
    ? 'This tab is an observer: it copies the data but has no vote. Every voting seat is taken.'
    : 'This tab is an observer: it copies the data but has no vote.';
}
