import { expect, test, vi } from 'vitest';
import { nodeClock } from '../../../../src/platform/node/nodeClock.ts';

test('a timer of 30 days does not fire before one of 5 ms', async () => {
  const task = vi.fn();
  const timer = nodeClock.after(30 * 86_400_000, task);
  await new Promise<void>((resolve) => nodeClock.after(5, resolve));
  timer.cancel();
  expect(task).not.toHaveBeenCalled();
});
