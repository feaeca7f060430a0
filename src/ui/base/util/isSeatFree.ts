/** Predicates that tell which of a room's seats a new tab or browser could take. */

import type { Member } from '../../../room/membership/admin.ts';

/** Whether a new tab or frame of this browser can take the seat without replacing another browser's data. */
export const isSeatFree = ({
  kind,
  presence,
  disk,
}: Pick<Member, 'kind' | 'presence' | 'disk'>): boolean =>
  kind === 'participant' &&
  (disk === 'here' || disk === 'none') &&
  (presence === 'absent' || presence === 'closed' || presence === 'crashed');

/** Whether a new browser would join as an observer. A closed voter keeps its seat. */
export const areSeatsTaken = (members: readonly Pick<Member, 'kind' | 'disk'>[]): boolean =>
  !members.some(({ kind, disk }) => kind === 'participant' && disk === 'none');

/** Whether a new tab of this browser would return to a voter's seat. */
export const hasClosedSeat = (members: readonly Member[]): boolean =>
  members.some((member) => isSeatFree(member) && member.disk === 'here');
