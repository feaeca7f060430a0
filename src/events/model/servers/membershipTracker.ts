/**
 * Tracks an ensemble's membership from its events: the membership that each server knows, and the
 * one that is in force. Where servers disagree, the newest configuration wins. Pure.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import { epochOf } from '../../../core/wire/ids.ts';
import type { ServerState } from '../../../core/wire/serverStates.ts';
import { Membership } from '../../recording/membership.ts';

/** A server's place in the active membership. `removed` is a former member, and `none` has never been a member. */
export type Standing = 'voter' | 'observer' | 'removed' | 'none';

interface Belief {
  readonly membership: Membership;
  /** True if the server's voter list changed without a reconfiguration, because its files were edited or deleted. */
  readonly isEdited: boolean;
}

export class MembershipTracker {
  readonly #self: number;
  #current: Membership;
  /** False while `#current` is only an assumption. */
  #isReported = false;
  /**
   * The newest established epoch. A reconfiguration from an earlier epoch is no longer in flight:
   * it has been either completed or discarded.
   */
  #epoch = 0n;
  // These two collections are replaced on each change, so that copies of the tracker can share them.
  #beliefs: ReadonlyMap<number, Belief> = new Map();
  #formerMembers: ReadonlySet<number> = new Set();

  /** `self` is the viewing page's own server, or 0. `initial` is assumed until a server reports otherwise. */
  constructor(self: number, initial: Membership) {
    this.#self = self;
    this.#current = initial;
  }

  get current(): Membership {
    return this.#current;
  }

  copy(): MembershipTracker {
    const copy = new MembershipTracker(this.#self, this.#current);
    copy.#isReported = this.#isReported;
    copy.#epoch = this.#epoch;
    copy.#beliefs = this.#beliefs;
    copy.#formerMembers = this.#formerMembers;
    return copy;
  }

  /** What the server last reported, or else the ensemble's membership. */
  knownTo(sid: number): Membership {
    return this.#beliefs.get(sid)?.membership ?? this.#current;
  }

  standingOf(sid: number): Standing {
    if (this.#current.isVoter(sid)) return 'voter';
    const { observers } = this.#current;
    if (observers?.includes(sid) === true) return 'observer';
    if (this.#formerMembers.has(sid)) return 'removed';
    // If no list of observers has been reported, guess from the server's own configuration. A
    // server that lists itself as a voter is waiting to be added, and any other is an observer.
    return observers !== null || this.knownTo(sid).isVoter(sid) ? 'none' : 'observer';
  }

  read({ event, sid: reporter }: ProbeRecord): void {
    const sid = Number(reporter);
    if (event.type === 'established') return this.#readEpoch(sid, event.epoch);
    const reported = Membership.reportedIn(event);
    if (reported === null) return;
    if (event.type === 'state') return this.#readVoters(sid, reported, event.state);
    this.#believe(sid, { membership: reported, isEdited: false });
    if (this.#isTrusted(sid)) this.#readConfigs(reported);
  }

  /**
   * Adopts the voters that a room reports, unless the events have shown a later configuration. `reported.next` has no
   * version.
   */
  confirm(reported: Membership): void {
    const { version, next } = reported;
    const current = this.#current;
    if (version < current.version) return;
    if (!current.hasSameVoters(reported)) this.#set(reported.withNext(null));
    else if (current.next !== null && current.next.version <= version)
      this.#current = current.withNext(null);
    if (next !== null && this.#current.next === null && !this.#current.hasSameVoters(next))
      this.#current = this.#current.withNext(next);
  }

  forgetBelief(sid: number): void {
    if (this.#beliefs.has(sid))
      this.#beliefs = new Map([...this.#beliefs].filter(([each]) => each !== sid));
  }

  /** In a room, a tab without a vote must not be able to change who is shown as a voter. */
  #isTrusted(sid: number): boolean {
    return this.#self === 0 || sid === this.#self || this.#current.allVoters.includes(sid);
  }

  #readConfigs(reported: Membership): void {
    // Only a higher version replaces the current membership, so version 0 never does. Version 0 is
    // a room's initial voters, or the list that a joining server started with. A change that is
    // proposed on top of version 0 is still adopted.
    if (reported.version < this.#current.version) return;
    const { next } = reported;
    const isOpen = next !== null && epochOf(next.version) >= this.#epoch;
    if (reported.version > this.#current.version) this.#set(reported.withNext(null));
    if (isOpen && next.version > (this.#current.next?.version ?? 0n)) {
      this.#current = this.#current.withNext(next);
    }
  }

  /**
   * Reads the voters in a `state` event. That list has no version, so it is normally used only
   * until some server has reported a membership. The exception is an offline recovery: a server
   * leads with a voter list that was edited in its files.
   */
  #readVoters(sid: number, reported: Membership, state: ServerState): void {
    const before = this.#beliefs.get(sid);
    if (before === undefined || !before.membership.hasSameVoters(reported)) {
      this.#believe(sid, { membership: reported, isEdited: before !== undefined });
    }
    if (state === 'LOOKING' || !this.#isTrusted(sid)) return;
    const isRecovered = state === 'LEADING' && this.#beliefs.get(sid)?.isEdited === true;
    if (this.#isReported && !isRecovered) return;
    if (!this.#current.hasSameVoters(reported)) {
      this.#set(new Membership(reported.voters, { version: this.#current.version }));
    }
    this.#isReported = true;
    this.#believe(sid, { membership: this.knownTo(sid), isEdited: false });
  }

  /**
   * Starts a new epoch. A reconfiguration in flight survives the election only if the new leader
   * knows of it.
   */
  #readEpoch(leader: number, epoch: bigint): void {
    if (epoch <= this.#epoch || !this.#isTrusted(leader)) return;
    this.#epoch = epoch;
    const { next } = this.knownTo(leader);
    const isOpen = next !== null && next.version > this.#current.version;
    this.#current = this.#current.withNext(isOpen ? next : null);
  }

  #believe(sid: number, belief: Belief): void {
    this.#beliefs = new Map(this.#beliefs).set(sid, belief);
  }

  #set(membership: Membership): void {
    if (this.#isReported || this.#current.observers !== null) {
      const { voters, observers } = this.#current;
      this.#formerMembers = new Set([...this.#formerMembers, ...voters, ...(observers ?? [])]);
    }
    this.#current = membership;
    this.#isReported = true;
  }
}
