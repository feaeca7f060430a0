/** A page's `ServerWorker` with the Worker's code in the same thread, connected by real message ports. */

import 'fake-indexeddb/auto';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import type { SnapshotRequestResult } from '../../../../src/core/quorum/runningPeer.ts';
import { HEALTHY } from '../../../../src/faults/serverCondition.ts';
import { ServerWorker } from '../../../../src/platform/browser/serverWorker.ts';
import { serveOnPorts } from '../../../../src/platform/browser/worker/workerHost.ts';
import type { WorkerPorts } from '../../../../src/platform/browser/worker/workerMessages.ts';
import { formatRoomMembers } from '../../../../src/room/membership/seats/roomMembership.ts';

const FROZEN = { ...HEALTHY, isFrozen: true };
const CRASHED = 'This server was crashed.';

let worker: ServerWorker;
let seen: {
  /** Null before the first status. */
  serving: boolean | null;
  tickCount: number;
  stops: (string | null)[];
  snapshots: SnapshotRequestResult[];
};

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  vi.stubGlobal('navigator', { userAgent: 'test' });
  const state: typeof seen = { serving: null, tickCount: 0, stops: [], snapshots: [] };
  seen = state;
  const thread = {
    postMessage: (ports: WorkerPorts) => {
      serveOnPorts(ports);
      onTestFinished(() => [ports.control, ports.pipes].forEach((port) => port.close()));
    },
  };
  worker = new ServerWorker(thread as unknown as Worker);
  worker.listen({
    status: ({ serving }) => (state.serving = serving),
    stopped: (failure) => {
      state.serving = false;
      state.stops.push(failure);
    },
    events: () => {},
    protectedPaths: () => {},
    reconfigured: () => {},
    tick: () => state.tickCount++,
    dial: () => null,
  });
});

afterEach(() => void vi.useRealTimers().unstubAllGlobals());

function start(diskId = 'a'.repeat(32)): void {
  worker.start({
    sid: 1,
    members: formatRoomMembers(1),
    databaseName: `worker/${expect.getState().currentTestName}`,
    disk: { diskId, trustEmpty: true },
    owner: crypto.randomUUID(),
  });
}

/** Advances the fake timers while it waits. */
const until = (condition: () => boolean): Promise<boolean> =>
  vi.waitUntil(condition, { timeout: 10_000, interval: 20 });

async function startAndServe(): Promise<void> {
  start();
  await until(() => seen.serving === true);
}

test('reports a shutdown once, and starts again on the same disk', async () => {
  await startAndServe();
  worker.stop();
  worker.stop();
  await until(() => seen.stops.length > 0);
  await startAndServe();
  expect(seen.stops).toEqual([null]);
});

test('reports a stop that arrives while the disk is being opened', async () => {
  start();
  worker.stop();
  await until(() => seen.stops.length > 0);
  expect(seen.stops).toEqual([null]);
});

test('reports why the server could not start', async () => {
  await startAndServe();
  start('b'.repeat(32));
  await until(() => seen.stops.length > 0);
  expect(seen.stops).toEqual([expect.stringContaining('belongs to disk')]);
});

test('reports a crash before it replies to the next request', async () => {
  await startAndServe();
  worker.fault({ type: 'crash' });
  await worker.setCondition(HEALTHY);
  expect(seen.stops).toEqual([CRASHED]);
});

test('a crash interrupts a shutdown that hangs', async () => {
  // The shutdown waits for the disk reads of the start, which the freeze holds back.
  await worker.setCondition(FROZEN);
  start();
  await until(() => seen.serving !== null);
  worker.stop();
  worker.fault({ type: 'crash' });
  await until(() => seen.stops.length > 0);
  expect(seen.stops).toEqual([CRASHED]);
});

test('a crash abandons the snapshot in progress', async () => {
  await startAndServe();
  await worker.setCondition(FROZEN);
  worker.takeSnapshot((answer) => seen.snapshots.push(answer));
  worker.fault({ type: 'crash' });
  await until(() => seen.snapshots.length > 0);
  expect(seen.snapshots).toEqual([{ kind: 'abandoned' }]);
});

test('ticks pause while the server is frozen, and resume after it has crashed', async () => {
  await startAndServe();
  await worker.setCondition(FROZEN);
  const { tickCount } = seen;
  vi.advanceTimersByTime(2_000);
  worker.fault({ type: 'crash' });
  await worker.setCondition(HEALTHY);
  expect(seen.tickCount).toBe(tickCount);
  await until(() => seen.tickCount > tickCount);
});
