/** Gives a simulated tab the room's real commands and fault recording. Faults are noted, not applied to its server. */

import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { HEALTHY } from '../../../src/faults/serverCondition.ts';
import { FaultEvents } from '../../../src/room/control/faultEvents.ts';
import { RoomControl } from '../../../src/room/control/roomControl.ts';
import { type FaultyServer, SeatFaults } from '../../../src/room/control/seatFaults.ts';
import type { SimRoom } from './room.ts';
import type { SimTab } from './tab.ts';

export function addControl(room: SimRoom, tab: SimTab) {
  const { clock, session } = tab;
  const { roster, memory, sharedFaults } = session;
  const sid = tab.sid ?? 0;
  const records: ProbeRecord[] = [];
  const server = {
    sid,
    running: true,
    condition: HEALTHY,
    crashCount: 0,
    get leads() {
      return tab.isLeader;
    },
    start: () => void (server.running = true),
    restart: () => server.start(),
    stop: () => void (server.running = false),
    crash: () => void (server.crashCount++, server.stop()),
    wipe: async () => void (await memory.update((record) => record), server.stop()),
    setCondition: async (condition: typeof HEALTHY) => void (server.condition = condition),
    break: () => {},
    expire: () => {},
    sessions: async () => [],
  };
  const events = new FaultEvents({
    sid,
    clock,
    sharedFaults,
    nowMs: () => room.time.nowMs,
    faults: () => control.faults,
    timeOf: (command) => control.timeOf(command),
    hasTab: (other) => other === sid || roster.holderOf(other) !== null,
    emit: (record) => records.push(record),
  });
  const faults = new SeatFaults(server satisfies FaultyServer, sharedFaults, clock, () => {
    session.links.isMuted = faults.isSilent;
    events.update();
    control.ownFaultsChanged();
  });
  const control: RoomControl = new RoomControl(tab.link, {
    clock,
    random: room.random,
    memory,
    tab: tab.id,
    sid,
    roster,
    sharedFaults,
    leader: () => tab.session.roster.report?.leader ?? null,
    withoutData: () => [],
    carryOut: (order, share) => faults.carryOut(order, share),
    reconfigure: (request) => tab.lead(request),
    sessionsAt: async () => [],
    ownFaults: () => faults.list,
    endOwnFaults: () => faults.end(),
    changed: (reportedAtMs) => events.update(reportedAtMs),
  });
  tab.control = control;
  events.start();
  faults.start();
  return { tab, control, server, events, records };
}
