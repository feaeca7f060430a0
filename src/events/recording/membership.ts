/**
 * The members of an ensemble at one moment, and which of them form a quorum. This is the only majority rule outside
 * the core, apart from the simulator's invariant check, which is independent on purpose. It ignores ZooKeeper's
 * weights and groups. Pure.
 */

import type { ConfigView, ProbeEvent } from '../../core/ports/probe.ts';
import { counterOf, type Sid, type Zxid, zxid } from '../../core/wire/ids.ts';

/** The smallest majority of `voterCount` voters. For callers that know the count but not the ids. */
export const majorityOf = (voterCount: number): number => Math.floor(voterCount / 2) + 1;

type Sids = Iterable<number | Sid>;

interface Details {
  readonly observers?: Sids | null;
  readonly version?: Zxid;
  readonly next?: Membership | null;
}

const toSortedIds = (sids: Sids): readonly number[] =>
  [...new Set(Array.from(sids, Number))].sort((a, b) => a - b);

export class Membership {
  /** The active voters' ids in ascending order. They need not be consecutive. */
  readonly voters: readonly number[];
  /** The observers' ids. Null if no server has reported them, as before the first reconfiguration. */
  readonly observers: readonly number[] | null;
  /** The configuration's version, or 0 if no server has reported it. */
  readonly version: Zxid;
  /** The proposed membership, while a reconfiguration is in flight. */
  readonly next: Membership | null;

  constructor(voters: Sids, { observers = null, version = zxid(0n), next = null }: Details = {}) {
    this.voters = toSortedIds(voters);
    this.observers = observers === null ? null : toSortedIds(observers);
    this.version = version;
    this.next = next;
  }

  /** Voters 1 to `voterCount`, as when a room or a lab run starts. */
  static ofCount(voterCount: number): Membership {
    return new Membership(Array.from({ length: voterCount }, (_, index) => index + 1));
  }

  /** The membership that a server reports in this event, or null if the event has none. */
  static reportedIn(event: ProbeEvent): Membership | null {
    if (event.type === 'membership') {
      const of = (config: ConfigView): Membership => new Membership(config.voters, config);
      // A version with counter 0 is not a reconfiguration: the first leader is only assigning a version to the initial
      // configuration.
      const isChange = event.next !== null && counterOf(event.next.version) !== 0n;
      return of(event.active).withNext(isChange ? of(event.next) : null);
    }
    if (event.type !== 'state' || event.voters === undefined) return null;
    return event.voters.length === 0 ? null : new Membership(event.voters);
  }

  withNext(next: Membership | null): Membership {
    const { voters, observers, version } = this;
    return next === this.next ? this : new Membership(voters, { observers, version, next });
  }

  get voterCount(): number {
    return this.voters.length;
  }

  /** The size of a quorum of the active voters. */
  get quorumSize(): number {
    return majorityOf(this.voterCount);
  }

  /** The proposed membership if it has other voters, so that two different quorums are needed. */
  get nextVoters(): Membership | null {
    return this.next === null || this.hasSameVoters(this.next) ? null : this.next;
  }

  /** The active voters and the proposed ones. */
  get allVoters(): readonly number[] {
    return this.next === null ? this.voters : toSortedIds([...this.voters, ...this.next.voters]);
  }

  hasSameVoters(other: Membership): boolean {
    return this.voters.join() === other.voters.join();
  }

  /** Whether `sid` is one of the active voters. */
  isVoter(sid: number | Sid): boolean {
    return this.voters.includes(Number(sid));
  }

  /** Counts the active voters among `sids`. Observers, unknown ids and duplicates do not count. */
  countVoters(sids: Sids): number {
    const given = new Set(Array.from(sids, Number));
    return this.voters.filter((voter) => given.has(voter)).length;
  }

  /** While a reconfiguration is in flight, this needs a majority of both the old and the new voters. */
  isQuorum(sids: Sids): boolean {
    const given = [...sids];
    return this.countVoters(given) >= this.quorumSize && (this.next?.isQuorum(given) ?? true);
  }
}
