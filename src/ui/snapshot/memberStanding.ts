/** What a member can do for the room's quorum. Pure. */

import type { Member } from '../../room/membership/admin.ts';
import { SUSPECT_ZXID, type Sid } from '../../core/wire/ids.ts';

/** A server with an empty disk runs, but may not vote. */
export const isVoting = ({ presence, state, zxid }: Member): boolean =>
  presence === 'here' && state !== null && zxid !== SUSPECT_ZXID;

/** Whether this tab is cut off from `member`, while `other` reports a working link to `member`. */
export const isReachedOnlyBy = (member: Member, other: Member): boolean =>
  member.presence === 'cutOff' &&
  other.link?.state === 'up' &&
  other.links?.some(({ peer, state }) => peer === Number(member.sid) && state === 'up') === true;

/** Whether the member could form a quorum with a new tab. */
export const isJoinable = (member: Member): boolean =>
  isVoting(member) && member.lacksSignalling !== true;

/**
 * Whether the member's tab is open but its server is stopped or frozen. A frozen tab of this
 * browser still holds its seat's lock, so a new tab cannot replace it.
 */
export const isStalled = ({ presence, state, disk }: Member): boolean =>
  presence === 'here' ? state === null : presence === 'silent' && disk === 'here';

/** Whether a new tab of this browser could take the seat. */
export const isAvailable = ({ presence, disk }: Member): boolean =>
  presence !== 'here' && presence !== 'silent' && (disk === 'here' || disk === 'none');

export const isOtherWithData = ({ isSelf, zxid }: Member): boolean =>
  !isSelf && zxid !== SUSPECT_ZXID;

/** Clearing site data deletes every disk of this browser, including those whose servers have not noticed yet. */
export const survivesDeletion = (member: Member): boolean =>
  isOtherWithData(member) && member.disk !== 'here';
export const sidsOf = (members: readonly Member[]): readonly Sid[] => members.map(({ sid }) => sid);
