/** Keeps what the other members report about themselves: their faults, their abilities, and whether they are bridges. */

import type { Clock } from '../../core/ports/clock.ts';
import type { Bridge, RoomFault, TabFault } from '../membership/admin.ts';
import { seatSid, type TabId } from '../membership/signalling/messages.ts';
import type { Roster, RosterEntry } from '../membership/seats/roster.ts';
import type { MemberReport } from './controlMessages.ts';
import { isOlderNotice, readOlderLabel } from './faultText.ts';

interface ReportsWorld {
  readonly clock: Clock;
  readonly sid: number;
  readonly roster: Pick<Roster, 'members' | 'voters'>;
  readonly bridgeHost?: string;
  ownFaults(): readonly TabFault[];
}

/** A member reports only its own faults, whichever server it names. */
const withServer = (fault: TabFault, server: number): RoomFault =>
  fault.isNotice === true
    ? { ...fault, server }
    : { ...fault, server, active: { ...(fault.active ?? readOlderLabel(fault, server)), server } };

export class MemberReports {
  readonly #world: ReportsWorld;
  readonly #faults = new Map<TabId, readonly TabFault[]>();
  readonly #bridges = new Map<TabId, string>();
  readonly #olderBuilds = new Set<TabId>();

  constructor(world: ReportsWorld) {
    this.#world = world;
  }

  get faults(): readonly RoomFault[] {
    const own = this.#world.ownFaults().map((fault) => ({ ...fault, server: this.#world.sid }));
    const others = [...this.#world.roster.members.values()].flatMap(({ tab, state }) => {
      const server = seatSid(state.seat);
      const faults = this.#faults.get(tab) ?? [];
      return server === null ? [] : faults.map((fault) => withServer(fault, server));
    });
    return [...own, ...others];
  }

  /** Whether {@link faults} has that server's own word. */
  hasReportOf(server: number): boolean {
    const { sid, roster } = this.#world;
    const reports = ({ tab, state }: RosterEntry): boolean =>
      seatSid(state.seat) === server && this.#faults.has(tab);
    return server === sid || [...roster.members.values()].some(reports);
  }

  get bridges(): readonly Bridge[] {
    return [...this.#bridges].map(([tab, host]) => ({ tab, host }));
  }

  /** The voters that are present and cannot enforce "Viewers cannot edit". */
  get olderVoters(): readonly number[] {
    const { members, voters } = this.#world.roster;
    const older = [...members.values()].filter(
      ({ tab, admitted }) => admitted && this.#olderBuilds.has(tab),
    );
    return voters.sids.filter((sid) => older.some(({ state }) => seatSid(state.seat) === sid));
  }

  /** What this member reports. */
  own(): readonly MemberReport[] {
    const { bridgeHost: host, clock } = this.#world;
    const nowMs = clock.wallTime();
    const faults = this.#world
      .ownFaults()
      .map((fault) => ({ ...fault, leftMs: fault.endsAtMs - nowMs }));
    const report: MemberReport = {
      kind: 'faults',
      faults,
      canRestrictViewers: true,
      sentAtMs: nowMs,
    };
    return host === undefined ? [report] : [{ kind: 'bridge', host }, report];
  }

  receive(tab: TabId, report: MemberReport): void {
    if (report.kind === 'bridge') {
      this.#bridges.set(tab, report.host);
      return;
    }
    if (report.canRestrictViewers !== true) this.#olderBuilds.add(tab);
    const nowMs = this.#world.clock.wallTime();
    this.#faults.set(
      tab,
      report.faults.map(({ leftMs, ...fault }) => ({
        ...fault,
        endsAtMs: nowMs + leftMs,
        isNotice: fault.isNotice ?? isOlderNotice(fault),
      })),
    );
  }

  membersChanged(present: ReadonlySet<TabId>): void {
    for (const reports of [this.#faults, this.#bridges, this.#olderBuilds]) {
      for (const tab of reports.keys()) if (!present.has(tab)) reports.delete(tab);
    }
  }
}
