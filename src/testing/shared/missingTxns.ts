/** Finds where the servers' events lack transactions, as they do under load. The zxids of an epoch have no holes. Pure. */

import { countLeading } from '../../core/base/binarySearch.ts';
import type { ProbeRecord } from '../../core/ports/probe.ts';
import { makeZxid, type Sid } from '../../core/wire/ids.ts';
import type { Txn } from './committedTxns.ts';

/** A tab's clock may be this far from the test's. */
const SKEW_MS = 100;

/** Transactions may be missing between these two. */
interface Hole {
  readonly after: bigint;
  readonly before: bigint | number;
}

/** A transaction or the start of an epoch, and the zxid that it follows. */
export interface Link {
  readonly zxid: bigint;
  readonly follows: bigint;
  readonly timeMs: number;
}

/** Whether the events have every transaction from that time until that zxid, or until their end. */
export type IsComplete = (fromMs: number, until?: bigint) => boolean;

/** `seen` are the zxids that clients have received. */
export function checkCompleteness(
  records: readonly ProbeRecord[],
  txns: readonly Txn[],
  seen: readonly bigint[],
): IsComplete {
  const links = [
    ...txns.map(({ zxid, timeMs }): Link => ({ zxid, follows: zxid - 1n, timeMs })),
    ...listEpochStarts(records),
  ].sort((one, other) => Number(one.zxid - other.zxid));
  const holes = links.flatMap(({ zxid, follows }, at): Hole[] => {
    const after = links[at - 1]?.zxid ?? 0n;
    return follows > after ? [{ after, before: zxid }] : [];
  });
  // A proposal that is not committed yet counts too, since a new leader may commit it.
  const last = links.at(-1)?.zxid ?? 0n;
  const hasLater =
    seen.some((zxid) => zxid > last) ||
    records.some(({ event }) => event.topic === 'txn' && event.zxid > last);
  if (hasLater || txns.length === 0) holes.push({ after: last, before: Infinity });
  return (fromMs, until) => {
    const from =
      txns[countLeading(txns, ({ timeMs }) => timeMs <= fromMs - SKEW_MS) - 1]?.zxid ?? 0n;
    // A hole just before `from` shows that the events were a sample, which may lack the last transaction without a trace.
    const hole = holes[countLeading(holes, ({ before }) => before < from)];
    return hole === undefined || hole.after >= (until ?? Infinity);
  };
}

/** A leader's vote has the last zxid before its epoch. */
export function listEpochStarts(records: readonly ProbeRecord[]): readonly Link[] {
  const votes = new Map<Sid, bigint | undefined>();
  return records.flatMap(({ sid, timeMs, event }): Link[] => {
    if (event.topic === 'peer' && event.type === 'state')
      votes.set(sid, 'vote' in event.cause ? event.cause.vote.zxid : undefined);
    if (event.type !== 'established') return [];
    const zxid = makeZxid(event.epoch, 0n);
    return [{ zxid, follows: votes.get(sid) ?? zxid - 1n, timeMs }];
  });
}
