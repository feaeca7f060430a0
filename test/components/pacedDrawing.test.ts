/** A new leader is drawn immediately, and a new zxid with the next scheduled redraw. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { sid, zxid } from '../../src/core/wire/ids.ts';
import type { ServerState } from '../../src/core/wire/serverStates.ts';
import { frameBudget } from '../../src/ui/scheduling/frameBudget.ts';
import { pacedDrawing } from '../../src/ui/scheduling/pacedDrawing.ts';
import { FakeStage } from './harness/fakeStage.ts';

const room = (last: bigint, state: ServerState) => [
  { state, zxid: zxid(last) },
  { sid: 1n, zxid: zxid(last) },
];

test('a new zxid waits for the next redraw, and a new leader appears at once', async () => {
  let shown = room(1n, 'LOOKING');
  let said = shown;
  const draw = vi.fn(() => void (shown = said));
  const changed = pacedDrawing(
    () => shown,
    () => said,
    draw,
  );
  changed();
  await new Promise(requestAnimationFrame);
  expect(draw).not.toHaveBeenCalled();
  said = room(2n, 'LEADING');
  changed();
  expect(draw).toHaveBeenCalledOnce();
  said = room(3n, 'LEADING');
  changed();
  expect(draw).toHaveBeenCalledOnce();
  await vi.waitUntil(() => shown === said);
  expect(draw).toHaveBeenCalledTimes(2);
});

test('the loss of the leader appears at once, although drawing is held', () => {
  const draw = vi.fn();
  frameBudget.hold();
  onTestFinished(() => frameBudget.release());
  pacedDrawing(
    () => [{ serving: true }],
    () => [{ serving: false }],
    draw,
  )();
  expect(draw).toHaveBeenCalledOnce();
});

test('a hidden cluster, which draws by a timer, is held too', () => {
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const { cluster } = new FakeStage(3);
  cluster.setVisible(false);
  frameBudget.hold();
  cluster.addEvents({ sid: sid(1), records: [], missedCount: 0 });
  vi.advanceTimersByTime(1_000);
  expect(cluster.version).toBe(0);
  frameBudget.release();
  expect(cluster.version).toBe(1);
});
