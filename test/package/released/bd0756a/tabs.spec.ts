/**
 * What `tabkeeper/playwright`, `window.tabkeeper` and the room server added between 11b265f and bd0756a. Do not adapt these
 * tests: what fails here breaks somebody's tests.
 */

import { expect, newLink, openTab, read, seated, status, test, write } from 'tabkeeper/playwright';

test.describe.configure({ timeout: 180_000 });
const soon = expect.configure({ timeout: 60_000 });

test('changing the voters', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble(1);
  const first = await ensemble.leader();
  const voters = soon.poll(async () => (await status(first)).servers);
  await write(first, '/a', 'text');

  const second = await ensemble.addServer();
  await voters.toEqual([1, 2]);
  const third = await ensemble.addServer({ observer: true });
  expect(await status(third)).toMatchObject({ sid: 3, state: 'OBSERVING', readOnly: false });
  await ensemble.promote(3);
  await voters.toEqual([1, 2, 3]);
  await ensemble.demote(3);
  await voters.toEqual([1, 2]);
  await ensemble.removeServer(2);
  await voters.toEqual([1]);
  expect(second.isClosed()).toBe(true);
  await expect(async () => expect(await read(third, '/a')).toBe('text')).toPass();
});

test('a server without a quorum is read-only with ?readonlymode', async ({
  context,
  tabkeeperUrl,
}) => {
  const url = `${tabkeeperUrl}?readonlymode${newLink(3)}`;
  const first = await openTab(context, url);
  await seated(first);
  const second = await openTab(context, url);
  await soon.poll(() => status(first)).toMatchObject({ serving: true, readOnly: false });
  await second.close();
  await soon.poll(() => status(first)).toMatchObject({ serving: false, readOnly: true });
});

test('the new routes', async ({ page, request, tabkeeperUrl }) => {
  for (const route of ['learn', 'code', 'docs']) {
    await expect(await request.get(tabkeeperUrl + route)).toBeOK();
  }
  await page.goto(`${tabkeeperUrl}#new`);
  expect(await seated(page)).toBe(1);
});
