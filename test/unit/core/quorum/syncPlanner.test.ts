import { describe, expect, test } from 'vitest';
import {
  planFromTxnLog,
  planWithoutTxnLog,
  planSync,
  type SyncPlan,
  type SyncInput,
} from '../../../../src/core/quorum/sync/syncPlanner.ts';
import type { CommittedProposal } from '../../../../src/core/storage/committedLog.ts';
import { SNAPSHOT_NEEDED } from '../../../../src/core/quorum/sync/stateSummary.ts';
import type { Zxid } from '../../../../src/core/wire/ids.ts';
import { zxidOf } from './roleBench.ts';

const proposal = (zxid: Zxid): CommittedProposal => ({ zxid, bytes: new Uint8Array(0) });
/** `span(2, 3, 5)`: (2,3), (2,4), (2,5). */
const span = (epoch: number, first: number, last: number): CommittedProposal[] =>
  Array.from({ length: last - first + 1 }, (_, index) => proposal(zxidOf(epoch, first + index)));

function syncInput(over: Partial<SyncInput> & Pick<SyncInput, 'peerLastZxid'>): SyncInput {
  const committedLog = over.committedLog ?? [];
  return {
    lastProcessedZxid: committedLog.at(-1)?.zxid ?? zxidOf(0, 0),
    committedLog,
    txnLogSyncEnabled: true,
    forceSnapshotSync: false,
    maxProposalBytes: 1_000,
    ...over,
  };
}

function planned(value: SyncInput): SyncPlan {
  const decision = planSync(value);
  if (decision.kind !== 'plan')
    throw new Error('expected a plan, got a request for the log on disk');
  return decision.plan;
}

const sent = (plan: SyncPlan): Zxid[] => plan.proposals.map(({ zxid }) => zxid);
const upTo = (plan: SyncPlan): [string, Zxid] => [plan.sync, plan.opZxid];

describe('with the committed log in memory', () => {
  const committedLog = [...span(2, 3, 6)];

  test('an up-to-date learner gets an empty DIFF', () => {
    const plan = planned(syncInput({ peerLastZxid: zxidOf(2, 6), committedLog }));
    expect(upTo(plan)).toEqual(['DIFF', zxidOf(2, 6)]);
    expect(sent(plan)).toEqual([]);
  });

  test('a learner that is behind gets a DIFF of the missing transactions', () => {
    const plan = planned(syncInput({ peerLastZxid: zxidOf(2, 4), committedLog }));
    expect(upTo(plan)).toEqual(['DIFF', zxidOf(2, 6)]);
    expect(sent(plan)).toEqual([zxidOf(2, 5), zxidOf(2, 6)]);
    expect(plan.lastQueuedZxid).toBe(zxidOf(2, 6));
  });

  test('a learner at the very start of the committed log still gets a DIFF', () => {
    const plan = planned(syncInput({ peerLastZxid: zxidOf(2, 3), committedLog }));
    expect(plan.sync).toBe('DIFF');
    expect(plan.proposals).toHaveLength(3);
  });

  test('a learner ahead of the leader gets a TRUNC', () => {
    const plan = planned(syncInput({ peerLastZxid: zxidOf(2, 9), committedLog }));
    expect(upTo(plan)).toEqual(['TRUNC', zxidOf(2, 6)]);
    expect(plan.lastQueuedZxid).toBe(zxidOf(2, 6));
  });

  test('a learner ahead by an unknown epoch also gets a TRUNC', () => {
    const plan = planned(syncInput({ peerLastZxid: zxidOf(4, 1), committedLog }));
    expect(upTo(plan)).toEqual(['TRUNC', zxidOf(2, 6)]);
  });

  test('a learner that has only started a later epoch gets a SNAP, not a TRUNC', () => {
    const plan = planned(syncInput({ peerLastZxid: zxidOf(4, 0), committedLog }));
    expect(plan.sync).toBe('SNAP');
  });

  test('forceSnapshotSync overrides every other rule', () => {
    const forced = { peerLastZxid: zxidOf(2, 6), committedLog, forceSnapshotSync: true };
    expect(planned(syncInput(forced)).sync).toBe('SNAP');
  });

  test('a new leader without writes truncates the old leader to the last commit', () => {
    const lastProcessedZxid = zxidOf(3, 0);
    const plan = planned(
      syncInput({ peerLastZxid: zxidOf(2, 8), committedLog, lastProcessedZxid }),
    );
    expect(upTo(plan)).toEqual(['TRUNC', zxidOf(2, 6)]);
  });
});

describe('across epochs', () => {
  const committedLog = [...span(5, 1, 3), ...span(6, 1, 2)];

  test('a learner with the same history gets a DIFF', () => {
    const plan = planned(syncInput({ peerLastZxid: zxidOf(5, 3), committedLog }));
    expect(upTo(plan)).toEqual(['DIFF', zxidOf(6, 2)]);
    expect(sent(plan)).toEqual([zxidOf(6, 1), zxidOf(6, 2)]);
  });

  test('a learner with uncommitted transactions of the older epoch gets a SNAP, since TRUNC cannot cross epochs', () => {
    const plan = planned(syncInput({ peerLastZxid: zxidOf(5, 4), committedLog }));
    expect(plan.sync).toBe('SNAP');
    expect(plan.lastQueuedZxid).toBe(zxidOf(6, 2));
  });

  test('a learner at the start of the newer epoch gets a DIFF', () => {
    const plan = planned(syncInput({ peerLastZxid: zxidOf(6, 0), committedLog }));
    expect(upTo(plan)).toEqual(['DIFF', zxidOf(6, 2)]);
    expect(sent(plan)).toEqual([zxidOf(6, 1), zxidOf(6, 2)]);
  });

  test('a learner with an unknown transaction within an epoch gets a TRUNC to the one before, then a DIFF', () => {
    const log = [...span(5, 1, 2), ...span(5, 4, 5)];
    const plan = planned(syncInput({ peerLastZxid: zxidOf(5, 3), committedLog: log }));
    expect(upTo(plan)).toEqual(['TRUNC+DIFF', zxidOf(5, 2)]);
  });
});

describe('with a zxid that opens an epoch', () => {
  const committedLog = span(1, 1, 2);
  const at = (peerLastZxid: Zxid) =>
    syncInput({ peerLastZxid, committedLog, lastProcessedZxid: zxidOf(2, 0) });

  test('a learner at the start of the leader’s epoch gets an empty DIFF', () => {
    const plan = planned(at(zxidOf(2, 0)));
    expect(upTo(plan)).toEqual(['DIFF', zxidOf(2, 0)]);
    expect(sent(plan)).toEqual([]);
    expect(plan.lastQueuedZxid).toBe(zxidOf(2, 0));
  });

  test('a learner at the start of the previous epoch gets that epoch from the log on disk', () => {
    expect(planSync(at(zxidOf(1, 0)))).toEqual({ kind: 'readTxnLog', fromZxid: zxidOf(1, 0) });
    const plan = planFromTxnLog(at(zxidOf(1, 0)), [...span(0, 1, 1), ...span(1, 1, 2)]);
    expect(upTo(plan)).toEqual(['DIFF', zxidOf(1, 2)]);
    expect(sent(plan)).toEqual([zxidOf(1, 1), zxidOf(1, 2)]);
    expect(plan.lastQueuedZxid).toBe(zxidOf(1, 2));
  });

  test('a learner without data gets a SNAP if the log on disk starts later', () => {
    expect(planSync(at(zxidOf(0, 0)))).toEqual({ kind: 'readTxnLog', fromZxid: zxidOf(0, 0) });
    const problem = { kind: 'beginsLater', firstZxid: zxidOf(0, 1) } as const;
    const plan = planWithoutTxnLog(at(zxidOf(0, 0)), problem);
    expect(plan.reason).toBe('it is at 0x0, and the log on disk begins later, at 0x1');
    expect(upTo(plan)).toEqual(['SNAP', zxidOf(2, 0)]);
    expect(plan.lastQueuedZxid).toBe(zxidOf(2, 0));
  });
});

test('the plan for a SNAP says why the log on disk could not be used', () => {
  const at = syncInput({
    peerLastZxid: zxidOf(1, 1),
    committedLog: span(1, 6, 9),
    lastProcessedZxid: zxidOf(1, 9),
  });
  const reasonFor = (problem: Parameters<typeof planWithoutTxnLog>[1]): string => {
    const plan = planWithoutTxnLog(at, problem);
    expect(upTo(plan)).toEqual(['SNAP', zxidOf(1, 9)]);
    return plan.reason;
  };
  expect(reasonFor({ kind: 'beginsLater', firstZxid: null })).toContain('the log on disk is empty');
  expect(reasonFor({ kind: 'gap', afterZxid: zxidOf(1, 3) })).toContain('a gap after 0x100000003');
  expect(reasonFor({ kind: 'damaged' })).toContain('is damaged');
  expect(reasonFor({ kind: 'tooLarge', sizeBytes: 3_100_000, limitBytes: 900_000 })).toContain(
    'the log after that (3100 kB) is larger than snapshotSizeFactor allows (900 kB)',
  );
});

test('a learner that asks for a snapshot gets it, whatever the leader has', () => {
  for (const epoch of [0, 1, 0xf000_000f]) {
    const lastProcessedZxid = zxidOf(epoch, 9);
    for (const committedLog of [[], span(epoch, 6, 9)]) {
      const at = syncInput({ peerLastZxid: SNAPSHOT_NEEDED, committedLog, lastProcessedZxid });
      expect(upTo(planned(at))).toEqual(['SNAP', lastProcessedZxid]);
    }
  }
});

describe('with zxids whose top bit is set', () => {
  const HIGH = 0xf000_000f;
  const committedLog = span(HIGH, 6, 8);
  const at = (peerLastZxid: Zxid) =>
    syncInput({ peerLastZxid, committedLog, lastProcessedZxid: zxidOf(HIGH, 9) });

  test('the committed log works the same way, regardless of sign', () => {
    expect(upTo(planned(at(zxidOf(HIGH, 6))))).toEqual(['DIFF', zxidOf(HIGH, 8)]);
    expect(upTo(planned(at(zxidOf(HIGH, 9))))).toEqual(['DIFF', zxidOf(HIGH, 9)]);
    expect(upTo(planned(at(zxidOf(HIGH, 12))))).toEqual(['TRUNC', zxidOf(HIGH, 8)]);
  });

  test('the log on disk works the same way', () => {
    const older = [...span(HIGH, 2, 3), ...span(HIGH, 5, 9)];
    const unseen = planFromTxnLog(at(zxidOf(HIGH, 4)), older);
    expect(upTo(unseen)).toEqual(['TRUNC+DIFF', zxidOf(HIGH, 3)]);
    expect(sent(unseen)).toEqual(span(HIGH, 5, 8).map(({ zxid }) => zxid));
    const known = planFromTxnLog(at(zxidOf(HIGH, 5)), older);
    expect(upTo(known)).toEqual(['DIFF', zxidOf(HIGH, 8)]);
    expect(sent(known)).toEqual(span(HIGH, 6, 8).map(({ zxid }) => zxid));
  });
});

test('the leader sends a transaction once, even if the committed log holds it twice', () => {
  const committedLog = [...span(1, 1, 2), ...span(1, 1, 2)];
  const lastProcessedZxid = zxidOf(2, 0);
  const at = syncInput({ peerLastZxid: zxidOf(1, 0), committedLog, lastProcessedZxid });
  const plan = planFromTxnLog(at, [...span(0, 1, 1), ...committedLog]);
  expect(upTo(plan)).toEqual(['DIFF', zxidOf(1, 2)]);
  expect(sent(plan)).toEqual([zxidOf(1, 1), zxidOf(1, 2)]);
});

test('a DIFF ends with the committed log, even if the tree is ahead of it', () => {
  const committedLog = span(2, 3, 5);
  const lastProcessedZxid = zxidOf(2, 6);
  const atFirst = planned(
    syncInput({ peerLastZxid: zxidOf(2, 3), committedLog, lastProcessedZxid }),
  );
  expect(upTo(atFirst)).toEqual(['DIFF', zxidOf(2, 5)]);
  expect(atFirst.lastQueuedZxid).toBe(zxidOf(2, 5));
  const atLast = planned(
    syncInput({ peerLastZxid: zxidOf(2, 5), committedLog, lastProcessedZxid }),
  );
  expect(upTo(atLast)).toEqual(['DIFF', zxidOf(2, 5)]);
  expect(sent(atLast)).toEqual([]);
  expect(atLast.lastQueuedZxid).toBe(zxidOf(2, 5));
});

describe('with the log on disk alone, after a start', () => {
  const at = (peerLastZxid: Zxid) =>
    syncInput({ peerLastZxid, committedLog: [], lastProcessedZxid: zxidOf(5, 7) });
  const logged = [...span(5, 2, 3), ...span(5, 5, 8)];

  test('a learner whose transactions are all in it gets the rest, up to the last one applied here', () => {
    const plan = planFromTxnLog(at(zxidOf(5, 5)), logged);
    expect(upTo(plan)).toEqual(['DIFF', zxidOf(5, 7)]);
    expect(sent(plan)).toEqual([zxidOf(5, 6), zxidOf(5, 7)]);
    expect(plan.lastQueuedZxid).toBe(zxidOf(5, 7));
  });

  test('a learner with an unknown transaction gets a TRUNC, then the rest', () => {
    const plan = planFromTxnLog(at(zxidOf(5, 4)), logged);
    expect(upTo(plan)).toEqual(['TRUNC+DIFF', zxidOf(5, 3)]);
    expect(sent(plan)).toEqual([zxidOf(5, 5), zxidOf(5, 6), zxidOf(5, 7)]);
  });

  test('a learner older than it gets a SNAP', () => {
    expect(upTo(planFromTxnLog(at(zxidOf(5, 1)), []))).toEqual(['SNAP', zxidOf(5, 7)]);
  });

  test('a learner from an epoch without transactions in it gets a SNAP, since TRUNC cannot cross epochs', () => {
    const epochs = [...span(1, 1, 1), ...span(2, 1, 2), ...span(4, 1, 1)];
    const lost = syncInput({ peerLastZxid: zxidOf(3, 1), lastProcessedZxid: zxidOf(6, 0) });
    expect(planSync(lost)).toEqual({ kind: 'readTxnLog', fromZxid: zxidOf(3, 1) });
    const plan = planFromTxnLog(lost, epochs);
    expect(upTo(plan)).toEqual(['SNAP', zxidOf(6, 0)]);
  });
});

describe('with an empty committed log', () => {
  test('the last processed zxid counts as both its ends', () => {
    const lastProcessedZxid = zxidOf(5, 7);
    const at = (peerLastZxid: Zxid) => syncInput({ peerLastZxid, lastProcessedZxid });
    expect(upTo(planned(at(zxidOf(5, 7))))).toEqual(['DIFF', zxidOf(5, 7)]);
    expect(upTo(planned(at(zxidOf(5, 8))))).toEqual(['TRUNC', zxidOf(5, 7)]);
    expect(planSync(at(zxidOf(5, 6)))).toEqual({ kind: 'readTxnLog', fromZxid: zxidOf(5, 6) });
  });
});

describe('the log on disk', () => {
  const committedLog = [...span(5, 5, 6)];
  const at = (peerLastZxid: Zxid) => syncInput({ peerLastZxid, committedLog });

  test('is read when the learner is older than the committed log', () => {
    expect(planSync(at(zxidOf(5, 2)))).toEqual({ kind: 'readTxnLog', fromZxid: zxidOf(5, 2) });
  });

  test('is not read when snapshotSizeFactor disables it', () => {
    const plan = planned({ ...at(zxidOf(5, 2)), txnLogSyncEnabled: false });
    expect(plan.sync).toBe('SNAP');
  });

  test('is merged with the committed log into one DIFF without duplicates', () => {
    const plan = planFromTxnLog(at(zxidOf(5, 2)), span(5, 1, 6));
    expect(upTo(plan)).toEqual(['DIFF', zxidOf(5, 6)]);
    expect(sent(plan)).toEqual([zxidOf(5, 3), zxidOf(5, 4), zxidOf(5, 5), zxidOf(5, 6)]);
  });

  test('leads to a SNAP if it does not reach back far enough', () => {
    expect(planFromTxnLog(at(zxidOf(5, 2)), []).sync).toBe('SNAP');
  });

  test('leads to a SNAP if there is a gap between it and the committed log (ZOOKEEPER-2418)', () => {
    const plan = planFromTxnLog(at(zxidOf(5, 2)), span(5, 1, 3));
    expect(plan.sync).toBe('SNAP');
    expect(plan.reason).toContain('gap');
  });

  test('is not sent if it has a gap (ZOOKEEPER-4925)', () => {
    const withGap = [...span(5, 1, 2), ...span(5, 4, 6)];
    expect(planFromTxnLog(at(zxidOf(5, 1)), withGap).sync).toBe('SNAP');
  });

  test('is used after truncating a learner’s uncommitted transactions', () => {
    const older = [...span(5, 1, 2), ...span(5, 4, 6)];
    const plan = planFromTxnLog(at(zxidOf(5, 3)), older);
    expect(upTo(plan)).toEqual(['TRUNC+DIFF', zxidOf(5, 2)]);
    expect(sent(plan)).toEqual([zxidOf(5, 4), zxidOf(5, 5), zxidOf(5, 6)]);
  });

  test('leads to a SNAP for a learner with uncommitted transactions from an older epoch', () => {
    const plan = planFromTxnLog(at(zxidOf(4, 9)), [...span(4, 1, 8), ...span(5, 1, 6)]);
    expect(plan.sync).toBe('SNAP');
  });
});
