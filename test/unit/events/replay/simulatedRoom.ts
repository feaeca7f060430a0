/** Shows a run of the lab as the tab of server 1 would see it, with other tabs' events and reports late or lost. */

import type { ProbeRecord } from '../../../../src/core/ports/probe.ts';
import { sid } from '../../../../src/core/wire/ids.ts';
import { EnsemblePicture } from '../../../../src/events/model/servers/ensemblePicture.ts';
import { Membership } from '../../../../src/events/recording/membership.ts';
import { Timeline } from '../../../../src/events/model/timeline/timeline.ts';
import { isFault } from '../../../../src/faults/command.ts';
import { applyFault, type FaultState } from '../../../../src/faults/faultState.ts';
import type { Member } from '../../../../src/room/membership/admin.ts';
import { snapshotOf } from '../../ui/snapshot/snapshotOf.ts';
import { Seats } from '../../../../src/ui/pages/room/seats.ts';

const SERVERS = [1, 2, 3];

export interface Losses {
  readonly delayMs: number;
  /** Server 2's events are lost from then on. */
  readonly lostFromMs: number;
  /** Whether a server that has ended still seems to report its last role. */
  readonly keepsLastReport: boolean;
}

export class SimulatedRoom {
  readonly timeline = new Timeline({ self: 1, membership: Membership.ofCount(3) });
  readonly #truth = new EnsemblePicture(0, true);
  readonly #seats = new Seats(sid(1));
  readonly #losses: Losses;
  #faults: FaultState = { servers: SERVERS, active: [] };
  #late: ProbeRecord[] = [];

  constructor(losses: Losses) {
    this.#losses = losses;
  }

  read(record: ProbeRecord): void {
    const { event, timeMs } = record;
    const { delayMs, lostFromMs, keepsLastReport } = this.#losses;
    if (event.type !== 'presence' || !keepsLastReport) this.#truth.read(record);
    if (event.type === 'deed' && event.parsed && isFault(event.parsed)) {
      this.#faults = applyFault(this.#faults, event.parsed);
      this.#add({
        ...record,
        sid: sid(1),
        event: { ...event, faults: this.#faults.active, by: 1 },
      });
    } else if (event.topic !== 'room') {
      if (record.sid === 1n) this.#add(record);
      else if (record.sid !== 2n || timeMs < lostFromMs) this.#late.push(record);
    }
    const isDue = (each: ProbeRecord): boolean => each.timeMs + delayMs <= timeMs;
    for (const each of this.#late.filter(isDue)) this.#add(each);
    this.#late = this.#late.filter((each) => !isDue(each));
    const { batch } = this.#seats.changes(this.members, timeMs);
    if (batch !== null) this.timeline.add(batch);
  }

  get snapshot() {
    return snapshotOf(this.members, { faults: this.#faults.active, timeline: this.timeline });
  }

  get members(): readonly Member[] {
    return SERVERS.map((id) => {
      const {
        state = null,
        serving = false,
        epoch = null,
        roleChangedMs,
      } = this.#truth.servers.get(id) ?? {};
      const seat = {
        sid: sid(id),
        isSelf: id === 1,
        kind: 'participant',
        presence: 'here',
        disk: 'here',
      } as const;
      return {
        ...seat,
        state,
        serving,
        roleChangedMs,
        epoch,
        zxid: null,
        loggedZxid: null,
        clientCount: 0,
        link: null,
      };
    });
  }

  #add(record: ProbeRecord): void {
    this.timeline.add({ sid: record.sid, records: [record], missedCount: 0 });
  }
}
