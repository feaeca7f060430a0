/** While drawing is held, no view draws. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { sid } from '../../src/core/wire/ids.ts';
import { frameBudget } from '../../src/ui/base/scheduling/frameBudget.ts';
import { Throttle } from '../../src/ui/base/scheduling/throttle.ts';
import { FakeStage } from './harness/fakeStage.ts';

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
