/** The brief change of a hidden tab's title. `hiddenTitle.spec.ts` checks it in really hidden tabs. */

import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { keepHiddenTabRunning } from '../../src/ui/pages/room/keepHiddenTabRunning.ts';

const TITLE = 'Server 1: Follower · Tabkeeper';

function setHidden(isHidden: boolean): void {
  vi.spyOn(document, 'hidden', 'get').mockReturnValue(isHidden);
  document.dispatchEvent(new Event('visibilitychange'));
}

function titleAfter(ms: number): string {
  vi.advanceTimersByTime(ms);
  return document.title;
}

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  document.title = TITLE;
  onTestFinished(keepHiddenTabRunning());
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

test('the title changes once, more than 5 s after the tab was last hidden', () => {
  setHidden(true);
  expect(titleAfter(4_000)).toBe(TITLE);
  setHidden(false);
  setHidden(true);
  for (let second = 1; second <= 5; second++) expect(titleAfter(1_000)).toBe(TITLE);
  expect(titleAfter(1_000)).toBe(`${TITLE}.`);
  expect(titleAfter(1_000)).toBe(TITLE);
  expect(vi.getTimerCount()).toBe(0);
});

test('a visible tab has its ordinary title', () => {
  expect(titleAfter(6_000)).toBe(TITLE);
  setHidden(true);
  expect(titleAfter(6_000)).not.toBe(TITLE);
  setHidden(false);
  expect(document.title).toBe(TITLE);
  expect(vi.getTimerCount()).toBe(0);
});

test('a role that changes during that second stays in the title', () => {
  setHidden(true);
  titleAfter(6_000);
  document.title = 'Server 1: Leader · Tabkeeper';
  expect(titleAfter(1_000)).toBe('Server 1: Leader · Tabkeeper');
});
