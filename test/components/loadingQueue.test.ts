/**
 * Tabs in one browser take turns loading their live views. Web Locks treats each call here as a
 * separate tab.
 */

import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { waitForLoadingTurn } from '../../src/ui/room/loadingQueue.ts';

const tabs: { finish(): void }[] = [];

function openTab(sid: number) {
  const tab = { loads: false, finish: () => {}, fail: (_error: Error) => {} };
  const loading = new Promise<void>((finish, fail) => Object.assign(tab, { finish, fail }));
  void waitForLoadingTurn(sid, () => loading).then(() => (tab.loads = true));
  tabs.push(tab);
  return tab;
}

/** Waits until the browser has handled all earlier lock requests. Returns how many are pending. */
const waitingCount = async () => (await navigator.locks.query()).pending?.length;

const withCores = (count: number) =>
  vi.spyOn(navigator, 'hardwareConcurrency', 'get').mockReturnValue(count);

beforeEach(() => void withCores(2));

afterEach(async () => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  for (const tab of tabs.splice(0)) tab.finish();
  await expect.poll(async () => (await navigator.locks.query()).held).toEqual([]);
});

test('on two cores a tab loads its views after the previous tab has loaded them', async () => {
  const [first, second] = [openTab(1), openTab(2)];
  await vi.waitUntil(() => first.loads);
  expect(await waitingCount()).toBe(1);
  expect(second.loads).toBe(false);
  first.finish();
  await expect.poll(() => second.loads).toBe(true);
});

test('on eight cores three tabs load theirs at once', async () => {
  withCores(8);
  const three = [1, 2, 3].map(openTab);
  await expect.poll(() => three.every(({ loads }) => loads)).toBe(true);
  expect(await waitingCount()).toBe(0);
});

test('the visible tab does not wait for hidden ones', async () => {
  const visibility = vi.spyOn(document, 'visibilityState', 'get').mockReturnValue('hidden');
  openTab(1);
  visibility.mockRestore();
  const visible = openTab(2);
  await expect.poll(() => visible.loads).toBe(true);
  expect(await waitingCount()).toBe(0);
});

test('a tab whose views cannot be loaded ends its turn', async () => {
  const [first, second] = [openTab(1), openTab(2)];
  await vi.waitUntil(() => first.loads);
  first.fail(new Error('no network'));
  await expect.poll(waitingCount).toBe(0);
  await expect.poll(() => second.loads).toBe(true);
});

test('tabs queued behind a frozen one continue one at a time', async () => {
  const frozen = openTab(1);
  await vi.waitUntil(() => frozen.loads);
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  const [second, third] = [openTab(2), openTab(3)];
  expect(await waitingCount()).toBe(2);
  await vi.advanceTimersByTimeAsync(8_000);
  expect([second.loads, third.loads]).toEqual([true, false]);
  await vi.advanceTimersByTimeAsync(8_000);
  expect(third.loads).toBe(true);
});
