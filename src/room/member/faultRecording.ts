/**
 * Adds two things to this member's events: the room's faults, and the timeouts of peer links that
 * have gone silent.
 */

import { type Sid, sid as sidOf } from '../../core/wire/ids.ts';
import { findHalt } from '../../events/recording/index.ts';
import { FaultEvents } from '../control/faultEvents.ts';
import { listActiveFaults } from '../control/faultText.ts';
import type { EventFeed } from '../session/eventReceiver.ts';
import type { PresentMember } from './presentMember.ts';

export function recordFaults(member: PresentMember, feed: EventFeed): FaultEvents {
  const { clock, session, events } = member.parts;
  const faultEvents = new FaultEvents({
    sid: member.sid,
    clock,
    nowMs: () => events.nowMs,
    sharedFaults: session.sharedFaults,
    faults: () => member.control.faults,
    timeOf: (command) => member.control.timeOf(command),
    hasTab: (id) =>
      member
        .members()
        .some(
          ({ sid, presence }) =>
            Number(sid) === id && (presence === 'here' || presence === 'silent'),
        ),
    emit: (record) => feed.add({ sid: record.sid, records: [record], missedCount: 0 }),
  });
  member.onChange(() => faultEvents.update());
  return faultEvents;
}

export function recordLinkTimeouts(member: PresentMember): void {
  const { session, events } = member.parts;
  const quiet = new Set<Sid>();
  member.onChange(() => {
    const faults = listActiveFaults(member.control.faults);
    for (const { sid: peer, link } of member.members()) {
      const halt = findHalt(faults, Number(peer));
      const isQuiet = halt === 'frozen' || halt === 'poweredOff' || link?.state === 'silent';
      const timeout = isQuiet ? session.links.forecastTimeout(Number(peer)) : null;
      if (link === null || timeout === null) quiet.delete(peer);
      else if (!quiet.has(peer)) {
        quiet.add(peer);
        events.addRoomEvent(sidOf(member.sid), {
          topic: 'room',
          type: 'link',
          peer,
          ...link,
          reason: 'waiting for a keep-alive',
          timeout,
        });
      }
    }
  });
}
