import { onTestFinished, vi } from 'vitest';

/** Fakes `setTimeout` until the test ends. Frames stay real. Not for tests with a `liveServer`, which would stop. */
export function fakeTimeouts(): void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => {
    // The frame budget outlives the test, and would never draw again if its timer were dropped.
    vi.runOnlyPendingTimers();
    vi.useRealTimers();
  });
}
