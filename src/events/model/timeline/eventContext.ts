/**
 * Tracks the state that is needed to interpret the next event: the membership, the leaders and recent messages. Pure.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import { epochOf, type Zxid } from '../../../core/wire/ids.ts';
import type { Membership } from '../../recording/membership.ts';
import type { MembershipTracker } from '../servers/membershipTracker.ts';
import { Explainer, type Explanation } from './explainer.ts';
import type { Inheritance } from './inheritance.ts';

/** Number of recent epochs whose leader is remembered. */
const MAX_LEADER_COUNT = 64;

export class EventContext {
  readonly #members: MembershipTracker;
  #explainer: Explainer;
  /** The leader of each epoch. */
  #leaders = new Map<bigint, number>();

  constructor(members: MembershipTracker, inheritance: Inheritance | null = null) {
    this.#explainer = new Explainer(inheritance);
    this.#members = members;
  }

  get membership(): Membership {
    return this.#members.current;
  }

  /** The server that assigned this zxid, if known. */
  leaderOf(zxid: Zxid): number | undefined {
    return this.#leaders.get(BigInt(epochOf(zxid)));
  }

  copy(): EventContext {
    const copy = new EventContext(this.#members.copy());
    copy.#explainer = this.#explainer.copy();
    copy.#leaders = new Map(this.#leaders);
    return copy;
  }

  /** Reads the next event, and returns its explanation if it has one. */
  read(record: ProbeRecord): Explanation | null {
    this.#noteLeader(record);
    const why = this.#explainer.read(record, this.#members.knownTo(Number(record.sid)));
    this.#members.read(record);
    return why;
  }

  #noteLeader({ event, sid }: ProbeRecord): void {
    if (event.topic !== 'zab' || event.type !== 'established') return;
    this.#leaders.set(event.epoch, Number(sid));
    const [oldest] = this.#leaders.keys();
    if (this.#leaders.size > MAX_LEADER_COUNT && oldest !== undefined) this.#leaders.delete(oldest);
  }
}
