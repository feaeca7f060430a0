/** Tells the user why this tab's server has no vote. Pure. */

import type { Member } from '../../../room/membership/admin.ts';
import type { RoomRight } from '../../../room/membership/invites/roomLink.ts';
import { areSeatsTaken } from '../../base/util/isSeatFree.ts';

/** Null if this tab's server is a voter, or a watch-only guest, whose header says so. */
export function describeObserver(members: readonly Member[], right: RoomRight): string | null {
  if (!members.some(({ isSelf, kind }) => isSelf && kind === 'observer')) return null;
  if (right === 'watch') return null;
  if (right === 'control')
    return 'This tab is an observer: it copies the data but has no vote. You can make it a voter in its ⋯ menu.';
  return areSeatsTaken(members)
    ? 'This tab is an observer: it copies the data but has no vote. Every voting seat is taken.'
    : 'This tab is an observer: it copies the data but has no vote.';
}
