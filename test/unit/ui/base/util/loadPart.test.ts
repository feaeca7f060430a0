/** The loader retries failed downloads, and nothing else. */

import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { loadPart } from '../../../../../src/ui/base/util/loadPart.ts';

beforeEach(() => void vi.useFakeTimers().stubGlobal('location', { host: 'rooms.test' }));
afterEach(() => void vi.useRealTimers().unstubAllGlobals());

const MESSAGES = [
  'Failed to fetch dynamically imported module: a.js',
  'error loading dynamically imported module: a.js',
  'Importing a module script failed.',
  'Unable to preload CSS for a.css',
];

test.each(MESSAGES)('a part arrives within 5 s after a long outage: %s', async (message) => {
  const load = vi.fn<() => Promise<string>>().mockRejectedValue(new TypeError(message));
  let part = '';
  void loadPart('a part', load).then((loaded) => (part = loaded));
  await vi.advanceTimersByTimeAsync(600_000);
  load.mockResolvedValue('loaded');
  await vi.advanceTimersByTimeAsync(5_000);
  expect(part).toBe('loaded');
});

test('a module that throws is not retried', async () => {
  const bug = new TypeError('x is not a function');
  await expect(loadPart('a part', () => Promise.reject(bug))).rejects.toBe(bug);
});

test('an action gives up, and says what to do', async () => {
  const outcome = loadPart('the demo', () => Promise.reject(new TypeError(MESSAGES[0])), {
    isAction: true,
  }).catch(String);
  await vi.advanceTimersByTimeAsync(2_000);
  expect(await outcome).toMatch(/failed to load the demo.*try again.*reload/);
  expect(vi.getTimerCount()).toBe(0);
});

test('an action does not happen if its code arrives after the deadline', async () => {
  const act = vi.fn();
  const stalled = new Promise((resolve) => setTimeout(resolve, 45_000));
  const outcome = loadPart('the catch-up', () => stalled, { isAction: true }).then(act, String);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await outcome).toContain('failed to load the catch-up');
  expect(act).not.toHaveBeenCalled();
});
