/** What release bd0756a stored or shared opens intact. Never change its data. */

import { expect, openTab, read, seated, serving, test, write } from 'tabkeeper/playwright';
import { cpSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { openBlankPage, restorePrivateFiles, startCommand } from '../helpers.mjs';
import { restoreProfile } from '../profile.mjs';
import { readTree } from '../readTree.mjs';

const installed = createRequire(import.meta.url).resolve('tabkeeper/package.json');
const program = join(installed, '../bin/tabkeeper.js');
const dataUrl = (name) => new URL(`data/${name}`, import.meta.url);
const recorded = (name) => JSON.parse(readFileSync(dataUrl(`${name}.json`), 'utf8'));

test.describe.configure({ timeout: 180_000 });
const soon = expect.configure({ timeout: 60_000 });

async function restore(context, appUrl, profile) {
  const blank = await openBlankPage(context, appUrl);
  await blank.evaluate(restoreProfile, profile);
  await blank.evaluate(restorePrivateFiles, profile.privateFiles);
}

async function openSeated(context, url) {
  const tab = await openTab(context, url);
  await seated(tab);
  return tab;
}

/** The tabs run the servers `sids`, have the recorded tree, and replicate a new write. */
async function expectRoom(tabs, { sids, voters, tree }) {
  const statuses = await Promise.all(tabs.map(serving));
  expect(statuses.map(({ sid }) => sid).sort((a, b) => a - b)).toEqual(sids);
  for (const tab of tabs) {
    expect(JSON.parse(await tab.evaluate(`(${readTree})(window.tabkeeper.client)`))).toEqual(tree);
    expect((await serving(tab)).servers).toEqual(voters);
  }
  await write(tabs[0], '/app/later', 'written by a later version');
  for (const tab of tabs) expect(await read(tab, '/app/later')).toBe('written by a later version');
}

test('a reconfigured room', async ({ context, tabkeeperUrl }) => {
  const { fragment, profile, tree } = recorded('reconfigured');
  await restore(context, tabkeeperUrl, profile);
  const tabs = [];
  while (tabs.length < 4) tabs.push(await openSeated(context, tabkeeperUrl + fragment));
  await expectRoom(tabs, { sids: [1, 2, 3, 4], voters: [2, 3, 4], tree });
});

for (const order of [
  ['host', 'host', 'guest'],
  ['guest', 'host', 'host'],
]) {
  test(`a room in two profiles, when the ${order[0]} returns first`, async ({
    browser,
    context,
    tabkeeperUrl,
  }) => {
    const room = recorded('twoProfiles');
    const contexts = { host: context, guest: await browser.newContext() };
    try {
      await restore(contexts.host, tabkeeperUrl, room.host);
      await restore(contexts.guest, tabkeeperUrl, room.guest);
      const open = (who) => openTab(contexts[who], tabkeeperUrl + room.fragment);
      const tabs = [
        await openSeated(contexts[order[0]], tabkeeperUrl + room.fragment),
        await open(order[1]),
      ];
      // Any two disks are a majority.
      await Promise.all(tabs.map(serving));
      tabs.push(await open(order[2]));
      await expectRoom(tabs, { sids: [1, 2, 3], voters: [1, 2, 3], tree: room.tree });
      expect(await seated(tabs[order.indexOf('guest')])).toBe(3);
    } finally {
      await contexts.guest.close();
    }
  });
}

test('a reconfigured room of a join folder and a tab', async ({
  context,
  tabkeeperUrl,
}, testInfo) => {
  const { fragment, profile, tree } = recorded('joinAndTab');
  const folder = testInfo.outputPath('join');
  cpSync(dataUrl('joinAndTab'), folder, { recursive: true });
  await restore(context, tabkeeperUrl, profile);
  const member = await startCommand(program, ['join', tabkeeperUrl + fragment, '--data', folder]);
  try {
    const tab = await openTab(context, tabkeeperUrl + fragment);
    await expectRoom([tab], { sids: [2], voters: [1, 2], tree });
  } finally {
    await member.stop();
  }
});

test('a link to code, and a draft that it does not replace', async ({ context, tabkeeperUrl }) => {
  const { link, sharedCode, draft, profile } = recorded('code');
  await restore(context, tabkeeperUrl, profile);
  const shared = await openTab(context, tabkeeperUrl + link);
  await soon(shared.getByTestId('code')).toHaveText(sharedCode);
  await shared.getByTestId('run-code').click();
  await soon(shared.getByTestId('result')).toContainText('shared in bd0756a');

  const own = await openTab(context, `${tabkeeperUrl}code#exercise=blank`);
  await soon(own.getByTestId('code')).toHaveText(draft);
});

test('a link to a lesson in format 2', async ({ page, tabkeeperUrl }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.goto(tabkeeperUrl + recorded('lesson').link);
  await soon(page.getByRole('heading', { name: 'Who has to be there?' })).toBeVisible();
  await soon(page.locator('[data-testid=member][data-state=LEADING]')).toHaveAttribute(
    'data-sid',
    '3',
  );
});
