/**
 * Verifies the digests in transactions by replaying them. Replay needs a snapshot to start from, so
 * each contiguous run of transactions is checked from its own snapshot.
 */

import { follows } from '../../core/storage/zxidOrder.ts';
import type { DigestMismatch } from '../../core/tree/digestLog.ts';
import { type Zxid, zxid, zxidToString } from '../../core/wire/ids.ts';
import type { TxnLogFinding } from './logInspection.ts';
import { TreeTimeline, type UsableSnapshot } from './treeTimeline.ts';
import type { TxnIndex } from './txnIndex.ts';

export interface DigestCheck {
  readonly wrongCount: number;
  /** The first mismatch, or null. */
  readonly finding: TxnLogFinding | null;
  /** False if some digests could not be checked because earlier transactions are missing. */
  readonly isComplete: boolean;
}

const PROGRESS_INTERVAL = 2_000;
const EMPTY_TREE = zxid(0n);

/**
 * Replays the transactions and compares their digests. `snapshots` must be sorted newest first.
 * Transactions before the oldest snapshot are skipped, because there is no tree to apply them to.
 */
export function checkDigests(
  snapshots: readonly UsableSnapshot[],
  txns: TxnIndex,
  progress: (doneCount: number) => void,
): DigestCheck {
  const mismatches: DigestMismatch[] = [];
  const parts = partsOf(snapshots, txns);
  for (const { base, from, to } of parts) {
    const part = txns.slice(from, to);
    const timeline = new TreeTimeline(base === null ? [] : [base], part, (found) =>
      mismatches.push(found),
    );
    for (let index = 0; index < part.length; index += PROGRESS_INTERVAL) {
      progress(from + index);
      timeline.at(part.zxidAt(index) ?? timeline.last);
    }
    const { tree, lacksEarlyTxns } = timeline.at(timeline.last);
    tree.finishReplay();
    if (lacksEarlyTxns) return { wrongCount: 0, finding: null, isComplete: false };
  }
  const [first] = mismatches;
  return {
    wrongCount: mismatches.length,
    finding: first === undefined ? null : mismatchFinding(first, txns, snapshots),
    isComplete: parts.every(({ to }, at) => to === (parts[at + 1]?.from ?? txns.length)),
  };
}

/** A contiguous range of transaction indexes, and the snapshot it starts from. */
interface LogPart {
  /** Null if the range starts from the empty tree of a new ensemble. */
  readonly base: UsableSnapshot | null;
  readonly from: number;
  readonly to: number;
}

function partsOf(snapshots: readonly UsableSnapshot[], txns: TxnIndex): readonly LogPart[] {
  const parts: LogPart[] = [];
  const bases = snapshots.length === 0 ? [null] : [...snapshots].reverse();
  for (const base of bases) {
    const zxidOfBase = base?.file.zxid ?? EMPTY_TREE;
    const from = txns.countUpTo(zxidOfBase);
    const to = endOfPart(zxidOfBase, from, txns, snapshots);
    const last = parts.at(-1);
    if (last === undefined || (from >= last.to && to > from)) parts.push({ base, from, to });
  }
  return parts;
}

function endOfPart(
  base: Zxid,
  from: number,
  txns: TxnIndex,
  snapshots: readonly UsableSnapshot[],
): number {
  let previous = base;
  for (let index = from; index < txns.length; index++) {
    const next = txns.zxidAt(index);
    if (next === null || !isNext(previous, next, snapshots)) return index;
    previous = next;
  }
  return txns.length;
}

/**
 * Whether `next` directly follows `previous`. At an epoch change, a snapshot between the two zxids
 * shows that the end of the earlier epoch is missing from the logs.
 */
const isNext = (previous: Zxid, next: Zxid, snapshots: readonly UsableSnapshot[]): boolean =>
  next === previous + 1n ||
  (follows(previous, next) &&
    !snapshots.some(({ file }) => file.zxid > previous && file.zxid < next));

function mismatchFinding(
  { zxid: at, expected, actual }: DigestMismatch,
  txns: TxnIndex,
  snapshots: readonly UsableSnapshot[],
): TxnLogFinding {
  const found = txns.at(txns.countUpTo(at) - 1);
  const place = found?.zxid === at ? found : null;
  return {
    file: place?.file ?? snapshots.at(-1)?.file.name ?? '',
    offset: place?.offset ?? null,
    weight: 'damage',
    text:
      `This server's tree diverges from the leader's at ${zxidToString(at)}: ` +
      `expected digest ${hex(expected)}, found ${hex(actual)}.`,
  };
}

const hex = (digest: bigint): string => zxidToString(zxid(digest));
