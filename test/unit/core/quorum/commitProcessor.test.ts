import { describe, expect, test } from 'vitest';
import { CommitProcessor } from '../../../../src/core/quorum/commitProcessor.ts';
import { Request } from '../../../../src/core/server/request.ts';
import type { RequestProcessor } from '../../../../src/core/server/requestProcessor.ts';
import { sessionId, zxid } from '../../../../src/core/wire/ids.ts';
import { OpCode } from '../../../../src/core/wire/opCodes.ts';

class Sink implements RequestProcessor {
  readonly passed: Request[] = [];
  processRequest(request: Request): void {
    this.passed.push(request);
  }
  shutdown(): void {}
}

const clientRequest = (session: number, cxid: number, type: number): Request =>
  new Request({ sessionId: sessionId(BigInt(session)), cxid, type, createTimeMs: 0 });

/** A committed request from the leader: a setData, or (with `type`) the transaction that a write became. */
function committed(
  session: number,
  cxid: number,
  counter: number,
  type: number = OpCode.setData,
): Request {
  const header = {
    clientId: sessionId(BigInt(session)),
    cxid,
    zxid: zxid(BigInt(counter)),
    time: 0,
    type,
  };
  const txn =
    type === OpCode.error
      ? { type: OpCode.error, err: -101 }
      : type === OpCode.closeSession
        ? { type: OpCode.closeSession, paths2Delete: null }
        : { type: OpCode.setData, path: '/a', data: null, version: 1 };
  return Request.ofTxn({ header, txn, digest: null }, new Uint8Array(1), 0);
}

function started(matchSyncs = true): {
  commit: CommitProcessor;
  sink: Sink;
  order: () => string[];
} {
  const sink = new Sink();
  const order = (): string[] => sink.passed.map((it) => `${it.sessionId}:${it.cxid}`);
  return { commit: new CommitProcessor(sink, matchSyncs, { now: () => 0 }), sink, order };
}

describe('a session', () => {
  test('queues its requests behind its own write until that write is committed', () => {
    const { commit, order } = started();
    commit.processRequest(clientRequest(1, 1, OpCode.getData));
    commit.processRequest(clientRequest(1, 2, OpCode.setData));
    commit.processRequest(clientRequest(1, 3, OpCode.getData));
    commit.processRequest(clientRequest(1, 4, OpCode.setData));
    commit.processRequest(clientRequest(1, 5, OpCode.getData));
    expect(order()).toEqual(['1:1']);
    commit.commit(committed(1, 2, 10));
    expect(order()).toEqual(['1:1', '1:2', '1:3']);
    commit.commit(committed(1, 4, 11));
    expect(order()).toEqual(['1:1', '1:2', '1:3', '1:4', '1:5']);
    expect(commit.pendingCount).toBe(0);
  });

  test('that expires before its createSession commits is not closed by that commit', () => {
    const { commit, sink } = started(false);
    const closing = committed(1, 0, 11, OpCode.closeSession);
    commit.processRequest(closing);
    const opening = committed(1, 0, 10);
    commit.commit(opening);
    expect(sink.passed).toEqual([opening]);
    expect(closing.zxid).toBe(11n);
    commit.commit(closing);
    expect(sink.passed).toEqual([opening, closing]);
    expect(commit.pendingCount).toBe(0);
  });

  test('does not block another session’s reads', () => {
    const { commit, order } = started();
    commit.processRequest(clientRequest(1, 1, OpCode.create));
    commit.processRequest(clientRequest(2, 1, OpCode.getData));
    expect(order()).toEqual(['2:1']);
  });

  test('gets its own request back with the transaction, even if the write failed', () => {
    const { commit, sink } = started();
    const request = clientRequest(1, 1, OpCode.delete);
    commit.processRequest(request);
    commit.commit(committed(1, 1, 10, OpCode.error));
    expect(sink.passed).toEqual([request]);
    expect(request.zxid).toBe(10n);
    expect(request.txn).toEqual({ type: OpCode.error, err: -101 });
  });

  test('ignores commits with another session id or cxid', () => {
    const { commit, order } = started();
    commit.processRequest(clientRequest(1, 5, OpCode.setData));
    commit.commit(committed(2, 5, 10));
    commit.commit(committed(1, 4, 11));
    expect(order()).toEqual(['2:5', '1:4']);
    expect(commit.pendingCount).toBe(1);
  });

  test('drops its queued requests when the leader closes it', () => {
    const { commit } = started();
    commit.processRequest(clientRequest(1, 5, OpCode.setData));
    commit.processRequest(clientRequest(1, 6, OpCode.getData));
    commit.commit(committed(1, 0, 10, OpCode.closeSession));
    expect(commit.pendingCount).toBe(0);
  });
});

test('a sync on a learner is completed only by its own reply', () => {
  const { commit, order } = started(true);
  const sync = clientRequest(1, 1, OpCode.sync);
  commit.processRequest(sync);
  commit.processRequest(clientRequest(1, 2, OpCode.getData));
  commit.commit(committed(1, 1, 10));
  expect(order()).toEqual(['1:1']);
  expect(commit.pendingCount).toBe(2);
  commit.commit(sync);
  expect(order()).toEqual(['1:1', '1:1', '1:2']);
});

test('a sync on a leader does not wait', () => {
  const { commit, order } = started(false);
  commit.processRequest(clientRequest(1, 1, OpCode.sync));
  expect(order()).toEqual(['1:1']);
});

test('requests are dropped after shutdown', () => {
  const { commit, order } = started();
  commit.processRequest(clientRequest(1, 1, OpCode.setData));
  commit.shutdown();
  commit.commit(committed(1, 1, 10));
  commit.processRequest(clientRequest(2, 1, OpCode.getData));
  expect(order()).toEqual([]);
});
