/** When a page concludes from its own timers that the computer is too busy. */

import { afterEach, expect, it, vi } from 'vitest';
import { watchLateTimers } from '../../../../../src/ui/pages/room/lateTimers.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

function watch() {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  let nowMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const page = Object.assign(new EventTarget(), {
    visibilityState: 'visible',
  });
  const watched = {
    areLate: false,
    /** Fires the next timers, each that much too late. */
    fire(...delaysMs: number[]) {
      for (const lateMs of delaysMs) {
        nowMs += 1_000 + lateMs;
        vi.advanceTimersByTime(1_000);
      }
      return watched.areLate;
    },
    announce(type: string, visibilityState = page.visibilityState) {
      page.visibilityState = visibilityState;
      page.dispatchEvent(new Event(type));
    },
  };
  watchLateTimers(page as never, (areLate) => (watched.areLate = areLate));
  return watched;
}

it('timers that keep running seconds late count, until they are on time again', () => {
  const timers = watch();
  expect(timers.fire(3_000, 0, 5_000)).toBe(false);
  expect(timers.fire(2_500)).toBe(true);
  expect(timers.fire(0, 0, 0)).toBe(false);
});

it('timers that are less than seconds late do not count', () => {
  expect(watch().fire(900, 1_500, 900, 1_500, 900, 1_500)).toBe(false);
});

it('a hidden page’s timers do not count, also once it is visible again', () => {
  const timers = watch();
  timers.announce('visibilitychange', 'hidden');
  expect(timers.fire(9_000, 9_000, 9_000)).toBe(false);
  timers.announce('visibilitychange', 'visible');
  expect(timers.fire(0)).toBe(false);
  expect(timers.fire(3_000, 3_000, 3_000)).toBe(true);
});

it('a page that the browser freezes again and again does not count', () => {
  const timers = watch();
  for (let count = 0; count < 4; count++) {
    timers.announce('freeze');
    expect(timers.fire(9_000)).toBe(false);
  }
});

it('a computer that sleeps again and again does not count', () => {
  expect(watch().fire(3_600_000, 0, 3_600_000, 0, 3_600_000)).toBe(false);
});
