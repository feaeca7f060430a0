/** Recognizes completed steps of the tour, by the room's events and by what the user does in this page. */

import type { ProbeRecord } from '../../core/ports/probe.ts';
import { majorityOf } from '../../events/membership.ts';
import type { Member, TabServerStatus } from '../../room/membership/admin.ts';
import type { Deed } from '../state/deeds.ts';
import type { StepName } from './tourSteps.ts';

/** A tab that returns within this time was reloaded, not closed. */
export const RELOAD_MS = 3_000;
const ZOOKEEPERS_OWN = /^\/(zookeeper(\/|$)|$)/;

export class TourWitness {
  readonly #completed: (step: StepName) => void;
  /** Servers whose tabs are closed. */
  readonly #gone = new Set<bigint>();
  /** Former leaders that are gone and have a successor. */
  readonly #succeeded = new Set<bigint>();
  /** Former leaders that are back, but do not serve yet. */
  readonly #returning = new Set<bigint>();
  /** The last leader, while there is none. */
  #lostLeader: bigint | null = null;
  #hasServed = false;
  /** Runs while there is no majority. */
  #noQuorumTimer: ReturnType<typeof setTimeout> | undefined;
  #hasCompany = false;
  readonly #createdHere = new Set<string>();

  /** `completed` can be called more than once for a step. */
  constructor(completed: (step: StepName) => void) {
    this.#completed = completed;
  }

  /** Reads the events of this tab's server, in order. */
  read({ event }: ProbeRecord): void {
    if (event.topic === 'room' && event.type === 'presence') {
      if (event.state === 'closed' || event.state === 'crashed') this.#gone.add(event.peer);
      else if (event.state === 'here') this.#returned(event.peer);
    } else if (event.topic === 'peer' && event.type === 'state') {
      const { cause } = event;
      if (cause.kind === 'leaderLost') this.#lostLeader = cause.leader;
      else if (cause.kind === 'elected' || cause.kind === 'joined') this.#foundLeader();
    }
  }

  #returned(peer: bigint): void {
    this.#gone.delete(peer);
    if (this.#succeeded.delete(peer)) this.#returning.add(peer);
  }

  /** Counts as a succession only if the old leader's tab was closed. There are other reasons for an election. */
  #foundLeader(): void {
    const formerLeader = this.#lostLeader;
    this.#lostLeader = null;
    if (formerLeader === null || !this.#gone.has(formerLeader)) return;
    setTimeout(() => {
      if (!this.#gone.has(formerLeader)) return;
      this.#succeeded.add(formerLeader);
      this.#completed('succession');
    }, RELOAD_MS);
  }

  /** Reads the room's present state. */
  look(status: TabServerStatus, members: readonly Member[]): void {
    this.#lookForMajority(status, members);
    if (!status.serving) return;
    this.#hasServed = true;
    const others = members.filter((member) => !member.isSelf && isHere(member));
    this.#hasCompany = others.some(({ serving }) => serving);
    if (this.#hasCompany) this.#completed('company');
    for (const { sid, serving } of others) {
      if (serving && this.#returning.delete(sid)) this.#completed('return');
    }
  }

  #lookForMajority({ serving, stopped }: TabServerStatus, members: readonly Member[]): void {
    if (this.#hasServed && !serving && stopped === null && isMinority(members)) {
      this.#noQuorumTimer ??= setTimeout(() => this.#completed('noQuorum'), RELOAD_MS);
    } else {
      clearTimeout(this.#noQuorumTimer);
      this.#noQuorumTimer = undefined;
    }
  }

  hear(deed: Deed): void {
    switch (deed.type) {
      case 'created':
        this.#createdHere.add(deed.path);
        return;
      case 'read':
        if (
          this.#hasCompany &&
          !this.#createdHere.has(deed.path) &&
          !ZOOKEEPERS_OWN.test(deed.path)
        ) {
          this.#completed('replicated');
        }
        return;
      case 'watchSet':
        return;
      case 'watchFired':
        this.#completed('watched');
        return;
      case 'lookedBack':
        this.#completed('past');
        return;
    }
  }
}

const isHere = ({ presence }: Member): boolean => presence === 'here';

function isMinority(members: readonly Member[]): boolean {
  const voters = members.filter(({ kind }) => kind === 'participant');
  return voters.filter(isHere).length < majorityOf(voters.length);
}
