/**
 * Protects a server that has newer writes than the rest of its room, because the other servers were
 * restored from backups. At first the server refuses their leader, whose epoch is older. But each
 * election raises that epoch. Once it has caught up, the leader would overwrite the newer writes,
 * so the server is stopped before then.
 */

import type { Clock } from '../../core/ports/clock.ts';
import type { ProbeEvent } from '../../core/ports/probe.ts';
import { epochOf, zxid as zxidOf, type Zxid, zxidToString } from '../../core/wire/ids.ts';
import { Membership } from '../../events/recording/index.ts';
import type { Roster } from '../membership/seats/roster.ts';
import { currentReport } from '../membership/seats/rosterView.ts';
import { isSeated } from '../membership/signalling/messages.ts';

/**
 * How often our server must refuse a leader before we assume that the room was restored. One or two
 * refusals can be normal: the leader may just have been deposed, and its followers' reports may be
 * outdated.
 */
const MIN_REFUSAL_COUNT = 3;
const MIN_REFUSING_MS = 5_000;

interface Refusals {
  readonly epoch: bigint;
  readonly sinceMs: number;
  readonly count: number;
}

/** Why the server stays stopped, as a message for the user. */
export const describeNewerData = (zxid: Zxid): string =>
  `This server has writes up to ${zxidToString(zxid)} that the rest of the room lacks, probably because the others were restored from a backup. It stays stopped, since it would be overwritten.`;

export class RestoreGuard {
  readonly #roster: Roster;
  readonly #clock: Clock;
  #refusals: Refusals | null = null;
  /**
   * The new value of `keptZxid`, which takes effect before it is stored. Undefined until this
   * member changes the value.
   */
  #keptZxid: Zxid | null | undefined;

  constructor(roster: Roster, clock: Clock) {
    this.#roster = roster;
    this.#clock = clock;
  }

  /** The last zxid of our disk while its server must not start, and otherwise null. */
  get keptZxid(): Zxid | null {
    if (this.#keptZxid !== undefined) return this.#keptZxid;
    const { seat, ledger } = this.#roster;
    const kept = ledger.record.keptDisks?.find(
      ({ diskId }) => seat.kind !== 'none' && diskId === seat.diskId,
    );
    return kept === undefined ? null : zxidOf(BigInt(`0x${kept.zxid}`));
  }

  /** Call with our server's events. Returns true if the server must stop now. */
  observe(event: ProbeEvent): boolean {
    if (event.type === 'serving' && event.serving) this.#refusals = null;
    if (event.type !== 'state' || event.cause.kind !== 'olderEpoch') return false;
    const { epoch } = event.cause;
    const nowMs = this.#clock.now();
    const earlier = this.#refusals?.epoch === epoch ? this.#refusals : { sinceMs: nowMs, count: 0 };
    this.#refusals = { epoch, sinceMs: earlier.sinceMs, count: earlier.count + 1 };
    const isRepeated =
      this.#refusals.count >= MIN_REFUSAL_COUNT && nowMs - earlier.sinceMs >= MIN_REFUSING_MS;
    const logged = this.#roster.report?.loggedZxid ?? '0';
    const zxid = zxidOf(BigInt.asIntN(64, BigInt(`0x${logged}`)));
    // An epoch that was only proposed has no writes to protect. A server that has accepted such an
    // epoch can rejoin after the next election.
    if (!isRepeated || epochOf(zxid) <= epoch || !this.#isServed(this.#refusals)) return false;
    void this.#store(zxid);
    return true;
  }

  /** Call once the user has a copy of the disk, or its files are gone. */
  async release(): Promise<void> {
    if (this.keptZxid !== null) await this.#store(null);
  }

  /**
   * Whether a quorum is serving in the epoch that our server has refused. A majority once accepted
   * our newer epoch. So a quorum can serve in an older epoch only if some servers have lost data,
   * as in a restore.
   */
  #isServed({ epoch, sinceMs }: Refusals): boolean {
    const { members, voters } = this.#roster;
    const serving = [...members.values()].flatMap((member) => {
      const { seat } = member.state;
      const report = currentReport(member, sinceMs);
      const serves = report?.serving === true && report.epoch === epoch.toString(16);
      return serves && isSeated(seat) ? [seat.sid] : [];
    });
    return new Membership(voters.sids).isQuorum(serving);
  }

  async #store(zxid: Zxid | null): Promise<void> {
    const { seat, ledger } = this.#roster;
    if (seat.kind === 'none') return;
    this.#keptZxid = zxid;
    this.#refusals = null;
    await ledger.update(({ keptDisks: before = [], ...record }) => {
      const keptDisks = before.filter(({ diskId }) => diskId !== seat.diskId);
      if (zxid !== null) keptDisks.push({ diskId: seat.diskId, zxid: zxid.toString(16) });
      return keptDisks.length === 0 ? record : { ...record, keptDisks };
    });
  }
}
