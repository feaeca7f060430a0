/**
 * Detects when the servers of this browser are starting or electing a leader. They share one machine, so work that can
 * wait, such as setting up WebRTC or loading the live views, would delay them.
 */

import type { Clock } from '../../core/ports/clock.ts';
import type { ServerReport } from '../membership/messages.ts';
import type { Roster, RosterEntry } from '../membership/roster.ts';
import { TimedState } from '../transport/timedState.ts';

/** Servers that take longer are probably cut off from each other, and waiting for them does not help. */
const MAX_SETTLING_MS = 6_000;

export type SettlingRoster = Pick<Roster, 'seat' | 'report' | 'members'> & {
  readonly voters: Pick<Roster['voters'], 'sids'>;
};

export class Settling {
  readonly #state: TimedState<'settled' | 'settling' | 'overdue'>;
  readonly #ended: () => void;

  /** `ended` is called whenever {@link isActive} becomes false. */
  constructor(clock: Clock, ended: () => void) {
    this.#state = new TimedState(clock, 'settled');
    this.#ended = ended;
  }

  get isActive(): boolean {
    return this.#state.current === 'settling';
  }

  /** Call after each change of the roster. */
  update(roster: SettlingRoster): void {
    if (!isAboutToServe(roster)) this.#end('settled');
    else if (this.#state.current === 'settled') {
      this.#state.become('settling');
      this.#state.limit(MAX_SETTLING_MS, () => this.#end('overdue'));
    }
  }

  close(): void {
    this.#state.become('overdue');
  }

  #end(state: 'settled' | 'overdue'): void {
    const wasActive = this.isActive;
    this.#state.become(state);
    if (wasActive) this.#ended();
  }
}

/** Whether a tab of this browser is claiming a seat, or its server is not serving although a quorum is running. */
function isAboutToServe(roster: SettlingRoster): boolean {
  const others = [...roster.members.values()].filter(({ silent }) => !silent);
  const tabsOf = (members: readonly RosterEntry[]) => [
    roster,
    ...members.map(({ state }) => state),
  ];
  const nearby = tabsOf(others.filter(({ reach }) => reach.has('broadcast')));
  if (nearby.some(({ seat }) => seat.kind !== 'holding')) return true;
  // A report from another epoch is outdated, since the steps of an election are reported late.
  const epoch = roster.report?.epoch;
  const isBehind = (report: ServerReport): boolean =>
    !report.serving || (epoch !== undefined && (report.epoch ?? epoch) !== epoch);
  if (!nearby.some(({ report }) => report !== null && isBehind(report))) return false;
  const { sids } = roster.voters;
  const running = tabsOf(others).filter(
    ({ seat, report }) => report !== null && seat.kind === 'holding' && sids.includes(seat.sid),
  );
  return 2 * running.length > sids.length;
}
