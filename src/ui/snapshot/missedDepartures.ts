/** A tab that was offline when another one left has only lost contact with it. The other tabs' events say how it left. Pure. */

import type { Timeline } from '../../events/timeline/timeline.ts';
import type { Member } from '../../room/membership/admin.ts';

export function addMissedDepartures(
  members: readonly Member[],
  { explained }: Timeline,
): readonly Member[] {
  return members.map((member) => {
    const { sid, presence } = member;
    if (presence !== 'cutOff') return member;
    const last = explained.findLast(({ record: { sid: author, event } }) =>
      event.type === 'presence'
        ? event.peer === sid && event.state !== 'silent' && event.state !== 'cutOff'
        : author === sid && event.type === 'state',
    )?.record.event;
    return last?.type === 'presence' && last.state !== 'here'
      ? { ...member, presence: last.state }
      : member;
  });
}
