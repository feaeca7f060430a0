/** What really happened in a simulated room, recorded at the servers themselves. Times are the simulation's. */

import type { ProbeEvent } from '../../../../src/core/ports/probe.ts';
import type { SimTab } from '../../../sim/rooms/tab.ts';
import type { WatchedRoom } from './watchedRoom.ts';

type Recorded<Type> = Extract<ProbeEvent, { type: Type }> & { sid: number; atMs: number };

export class RoomHistory {
  readonly departures: {
    sid: number;
    atMs: number;
    wasLeader: boolean;
    running: number[];
    voterCount: number;
    isQuorum: boolean;
  }[] = [];
  readonly faults: { line: string; atMs: number; isApplied: boolean }[] = [];
  readonly #events = new Map<string, object[]>();
  /** The end of the log with which each epoch's leader took office. */
  readonly #epochStarts: { epoch: bigint; zxid: bigint }[] = [];
  readonly #room: WatchedRoom;

  constructor(room: WatchedRoom) {
    this.#room = room;
    const logEnds = new Map<SimTab, bigint>();
    room.room.onEvent = (tab, event) => {
      if (!this.#events.has(event.type)) this.#events.set(event.type, []);
      this.#events.get(event.type)?.push({ ...event, sid: tab.sid, atMs: this.#nowMs });
      if (event.type === 'state' && event.state === 'LEADING')
        logEnds.set(tab, tab.server.run?.peer?.status().loggedZxid ?? 0n);
      if (event.type === 'established')
        this.#epochStarts.push({ epoch: event.epoch, zxid: logEnds.get(tab) ?? 0n });
    };
  }

  get #nowMs(): number {
    return this.#room.room.time.nowMs;
  }

  list<Type extends ProbeEvent['type']>(type: Type) {
    return (this.#events.get(type) ?? []) as Recorded<Type>[];
  }

  outcomeOf(zxid: bigint): 'committed' | 'rolledBack' | 'open' {
    if (this.list('committed').some((event) => event.zxid === zxid)) return 'committed';
    const next = this.#epochStarts.find(({ epoch }) => epoch > zxid >> 32n);
    if (next === undefined) return 'open';
    return zxid <= next.zxid ? 'committed' : 'rolledBack';
  }

  /** Includes the faults of a staged catch-up. */
  watchFaults(tab: SimTab): void {
    const { control } = tab.seated;
    const fault = control.fault.bind(control);
    control.fault = (line, ...rest) => {
      // A room lists the crash of each server separately.
      const lines = line.startsWith('crash ')
        ? line
            .split(' ')
            .slice(1)
            .map((sid) => `crash ${sid}`)
        : [line];
      const given = lines.map((each) => ({ line: each, atMs: this.#nowMs, isApplied: false }));
      this.faults.push(...given);
      const answer = fault(line, ...rest);
      void answer.then((refusal) => given.forEach((each) => (each.isApplied = refusal === null)));
      return answer;
    };
  }

  /** Call just before the tab closes. */
  noteDeparture(tab: SimTab): void {
    const { sid } = tab.seated;
    const voters = tab.session.roster.voters.sids;
    const runs = (other: number) => other !== sid && this.#room.peer(other) !== null;
    const hasMajority = (of: readonly number[]) => of.filter(runs).length > of.length / 2;
    // An unfinished change of voters needs a majority of the new voters too.
    const next = this.list('membership').at(-1)?.next?.voters.map(Number);
    this.departures.push({
      sid,
      atMs: this.#nowMs,
      wasLeader: tab.isLeader,
      running: voters.filter(runs),
      voterCount: voters.length,
      isQuorum: hasMajority(voters) && hasMajority(next ?? voters),
    });
  }
}
