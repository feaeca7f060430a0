/** Adds a room's faults to this tab's events, and the timeouts of its links to tabs that have gone quiet. */

import type { Clock } from '../../core/ports/clock.ts';
import { type Sid, sid as sidOf } from '../../core/wire/ids.ts';
import { findHalt } from '../../events/state/recordedFaults.ts';
import { FaultEvents } from '../../room/control/faultEvents.ts';
import { listActiveFaults } from '../../room/control/faultText.ts';
import type { RoomControl } from '../../room/control/roomControl.ts';
import type { RoomSession } from '../../room/session/roomSession.ts';
import type { EventLog } from './eventLog.ts';
import type { TabServer } from './tabServer.ts';

export function recordFaults(
  server: TabServer,
  clock: Clock,
  sharedFaults: RoomSession['sharedFaults'],
  control: () => RoomControl,
): FaultEvents {
  const faultEvents = new FaultEvents({
    sid: server.sid,
    clock,
    nowMs: () => performance.timeOrigin + performance.now(),
    sharedFaults,
    faults: () => control().faults,
    timeOf: (command) => control().timeOf(command),
    hasTab: (id) =>
      server
        .members()
        .some(
          ({ sid, presence }) =>
            Number(sid) === id && (presence === 'here' || presence === 'silent'),
        ),
    emit: (record) => server.eventSharing.addLocal(record),
  });
  server.eventSharing.faultEvents = faultEvents;
  server.onChange(() => faultEvents.update());
  return faultEvents;
}

export function recordLinkTimeouts(
  server: TabServer,
  { links }: RoomSession,
  events: EventLog,
): void {
  const quiet = new Set<Sid>();
  server.onChange(() => {
    const faults = listActiveFaults(server.roomControl.faults);
    for (const { sid: peer, link } of server.members()) {
      const halt = findHalt(faults, Number(peer));
      const isQuiet = halt === 'frozen' || halt === 'poweredOff' || link?.state === 'silent';
      const timeout = isQuiet ? links.forecastTimeout(Number(peer)) : null;
      if (link === null || timeout === null) quiet.delete(peer);
      else if (!quiet.has(peer)) {
        quiet.add(peer);
        events.addRoomEvent(sidOf(server.sid), {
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
