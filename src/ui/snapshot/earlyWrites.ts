/**
 * Decides up to which zxid the logs of a live room are drawn. A follower can report a write before
 * its leader does. If that write were drawn at once, the follower would seem to be ahead of the
 * leader. Pure.
 */

import type { ActiveFault } from '../../core/ports/command.ts';
import { makeZxid, type Zxid } from '../../core/wire/ids.ts';
import {
  type CommitAges,
  maxZxid,
  NO_ZXID,
  type SnapshotServer,
  trackAges,
  type TxnLogs,
} from '../../events/model/index.ts';

export interface EarlyWrites {
  /**
   * Transactions after this zxid are not drawn until the leader's row has them. Null if no
   * transaction is held back.
   */
  readonly shownUpTo: Zxid | null;
  /** When the first held-back transaction is drawn anyway. */
  readonly expiresMs: number;
  /** For the next snapshot. */
  readonly ages: CommitAges;
}

interface Sources {
  readonly leader: SnapshotServer | null;
  readonly txnLogs: TxnLogs;
}

const isOfClient = ({ kind }: ActiveFault): boolean => kind === 'cutOff' || kind === 'clientDelay';

export function trackEarlyWrites(
  { leader, txnLogs: { logs } }: Sources,
  faults: readonly ActiveFault[],
  nowMs: number,
  previous: EarlyWrites | undefined,
): EarlyWrites {
  const newest = [...logs.values()].map(({ hasUpTo }) => hasUpTo).reduce(maxZxid, NO_ZXID);
  const shownAtOnce = { shownUpTo: null, expiresMs: Infinity, ages: { due: newest, recent: [] } };
  const own = leader === null || leader.isLastKnown ? undefined : logs.get(leader.sid);
  const epoch = leader?.epoch ?? null;
  // Hold nothing back while a server has a fault. A slow disk, for example, can really put a
  // follower ahead of the leader.
  if (own === undefined || epoch === null || !faults.every(isOfClient)) return shownAtOnce;
  const ages = trackAges(newest, nowMs, previous?.ages);
  // Never hold back a write of an earlier epoch. If the leader lacks it, it is not early but about
  // to be truncated.
  const shownUpTo = [own.hasUpTo, ages.due, makeZxid(epoch, 0n)].reduce(maxZxid);
  if (newest <= shownUpTo) return shownAtOnce;
  const expiresMs = ages.recent.find(({ zxid }) => zxid > shownUpTo)?.dueMs ?? Infinity;
  return { shownUpTo, expiresMs, ages };
}
