/** A new leader is drawn immediately, and a new zxid with the next scheduled redraw. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { sid, zxid } from '../../src/core/wire/ids.ts';
import type { ServerState } from '../../src/core/wire/serverStates.ts';
import { frameBudget } from '../../src/ui/base/scheduling/frameBudget.ts';
import { pacedDrawing } from '../../src/ui/base/scheduling/pacedDrawing.ts';
import { Throttle } from '../../src/ui/base/scheduling/throttle.ts';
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
    () => expect.fail('no leader was lost'),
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

test.each([
  [{ serving: true }, { serving: false }],
  [{ state: 'FOLLOWING' }, { state: 'LOOKING' }],
] as const)('the change from %o to %o appears although drawing is held', (shown, said) => {
  const [draw, drawLoss] = [vi.fn(), vi.fn()];
  frameBudget.hold();
  onTestFinished(() => frameBudget.release());
  pacedDrawing(
    () => [shown],
    () => [said],
    draw,
    drawLoss,
  )();
  expect(drawLoss).toHaveBeenCalledOnce();
  expect(draw).not.toHaveBeenCalled();
  frameBudget.release();
  expect(draw).toHaveBeenCalledOnce();
});

test('a throttled view is held, and can be cancelled meanwhile', () => {
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const [kept, cancelled] = [vi.fn(), vi.fn()];
  const throttles = [new Throttle(kept), new Throttle(cancelled)];
  frameBudget.hold();
  for (const throttle of throttles) throttle.request(0);
  vi.advanceTimersByTime(1);
  expect(kept).not.toHaveBeenCalled();
  throttles[1]?.cancel();
  frameBudget.release();
  expect(kept).toHaveBeenCalledOnce();
  expect(cancelled).not.toHaveBeenCalled();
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
