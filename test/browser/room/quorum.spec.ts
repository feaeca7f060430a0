/** Three tabs form a quorum, and keep serving when one is lost. */

import type { Page } from '@playwright/test';
import {
  closeTab,
  freeze,
  openTab,
  read,
  sees,
  servesWithout,
  serving,
  status,
  thaw,
  write,
} from '../../../src/testing/playwright/fixtures.ts';
import { ready } from '../harness/ensemble.ts';
import { expect, test } from '../harness/servers.ts';

test('three tabs elect a leader and serve', async ({ openEnsemble }) => {
  const { tabs } = await openEnsemble();
  const all = await Promise.all(tabs.map(status));
  expect(all.map(({ state }) => state).sort()).toEqual(['FOLLOWING', 'FOLLOWING', 'LEADING']);
  expect(new Set(all.map(({ leader }) => leader)).size).toBe(1);
  expect(new Set(all.map(({ epoch }) => epoch)).size).toBe(1);
  // Tabs that open together wait for each other's requests, so a room loads in few files.
  const [first] = tabs;
  await first?.getByRole('tree').waitFor();
  const files = await first?.evaluate(() => {
    const entries = performance.getEntriesByType('resource') as PerformanceResourceTiming[];
    // After three seconds, a tab loads the rest of its code in the background.
    const list = entries.find(({ name }) => name.endsWith('room-code.json'));
    return entries.filter(({ startTime }) => startTime < (list?.startTime ?? Infinity)).length;
  });
  expect(files).toBeLessThan(40);
});

test(
  'two tabs elect a new leader when the old one closes, and keep its seat for its return',
  { tag: '@journey' },
  async ({ openEnsemble }) => {
    const ensemble = await openEnsemble(3);
    const former = await ensemble.closeLeader();
    await write(await ensemble.leader(), '/while', 'it was away');
    expect(ensemble.tabs).toHaveLength(2);

    const back = await ensemble.reopen();
    expect(await status(back)).toMatchObject({ sid: former, state: 'FOLLOWING' });
    expect(await read(back, '/while')).toBe('it was away');
    await ensemble.waitForQuorum();
    expect(ensemble.tabs).toHaveLength(3);
  },
);

test('the ensemble drops a tab that crashes or that the test closes', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 5, ui: false });
  await ensemble.crash();
  const [follower] = await ensemble.followers();
  if (follower === undefined) throw new Error('no tab is a follower');
  await closeTab(follower);
  await ensemble.waitForQuorum();
  expect(ensemble.tabs).toHaveLength(3);
  expect(ensemble.tabs).not.toContain(follower);
});

test('the room replaces a frozen leader and shows its last known state, and it follows when it thaws', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ ui: false });
  const frozen = await ensemble.leader();
  const { sid } = await status(frozen);
  const others = await ensemble.followers();
  await ensemble.showViews(others[0] as Page);
  await ready(...others);
  await freeze(frozen);
  for (const tab of others) await sees(tab, sid, 'silent');
  const ring = (others[0] as Page).getByTestId('ring');
  const card = ring.locator(`[data-testid=member][data-sid="${sid}"]`);
  await expect(card).toHaveAttribute('data-state', 'ABSENT');
  await expect(card).toContainText(/No answer.*was the leader of epoch 1/s);
  await expect(ring.locator('[data-state=LEADING]')).toHaveCount(1);
  const leader = await ensemble.leader();
  expect(leader).not.toBe(frozen);
  await write(leader, '/while', 'it was frozen');

  await thaw(frozen);
  await expect(frozen).toHaveRole('follower');
  expect(await read(frozen, '/while')).toBe('it was frozen');
  expect(await ensemble.leader()).toBe(leader);
  for (const tab of others) await sees(tab, sid, 'here');
});

test(
  'many tabs that open the link at once become observers, see each write, and follow the next leader',
  { tag: '@demanding' },
  async ({ openEnsemble, context }) => {
    const ensemble = await openEnsemble({ ui: false });
    const observers = await Promise.all(
      Array.from({ length: 6 }, () => openTab(context, ensemble.url)),
    );
    for (const page of observers) await serving(page);
    const all = await Promise.all(observers.map(status));
    expect(all.map(({ state }) => state)).toEqual(observers.map(() => 'OBSERVING'));
    expect(new Set(all.map(({ sid }) => sid)).size).toBe(observers.length);
    // Observers do not talk to each other, which must not be shown as a cut link.
    const one = await ensemble.showViews(observers[0] as Page);
    await expect(one.getByTestId('link').first()).toBeVisible();
    await expect(one.locator('[data-testid="link"][data-state="down"]')).toHaveCount(0);

    const left = await ensemble.closeLeader();
    await Promise.all(observers.map((page) => servesWithout(page, left)));
    const [follower] = await ensemble.followers();
    if (follower === undefined) throw new Error('no tab is a follower');
    await ready(follower, ...observers);
    await write(follower, '/slide', '12');
    for (const page of observers) await expect.poll(() => read(page, '/slide')).toBe('12');
  },
);
