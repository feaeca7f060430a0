/** Changing the voters of a room of real tabs: from the page, the console and a test. */

import type { Page } from '@playwright/test';
import { Ensemble } from '../../../src/testing/ensemble.ts';
import { TabEnsemble } from '../../../src/testing/playwright/tabEnsemble.ts';
import { closeTab, seated } from '../../../src/testing/playwright/tabs.ts';
import { openTab, serving, status } from '../harness/room.ts';
import { checkView } from '../harness/screens.ts';
import { expect, test } from '../harness/servers.ts';

const votersOf = async (page: Page): Promise<readonly number[]> => (await status(page)).servers;

const toViewerUrl = (url: string): string => url.replace(/&control=[\w-]+/, '&observer');

async function choose(page: Page, sid: number, verb: string): Promise<void> {
  await page.bringToFront();
  await page.getByRole('button', { name: `Actions for server ${sid}` }).click();
  await page.getByTestId(`voters-${verb}`).click();
}

/** Creates znodes through that tab until the returned function is called, which returns the acknowledged ones. */
async function keepWriting(page: Page): Promise<() => Promise<string[]>> {
  const writer = await page.evaluateHandle(() => {
    const state = { isOver: false, acknowledged: [] as string[], done: Promise.resolve() };
    state.done = (async () => {
      for (let count = 0; !state.isOver; count++) {
        // A write without a reply may or may not have happened, so it is not recorded.
        const path = await globalThis.tabkeeper?.client.create(`/w${count}`).catch(() => undefined);
        if (path !== undefined) state.acknowledged.push(path.slice(1));
        await new Promise((resolve) => setTimeout(resolve, 50));
      }
    })();
    return state;
  });
  return () =>
    writer.evaluate(async (state) => {
      state.isOver = true;
      await state.done;
      return state.acknowledged;
    });
}

test(
  'a room goes from three voters to five and back while a client writes, and remembers them',
  { tag: ['@durability', '@gate'] },
  async ({ context, appUrl }) => {
    const ensemble = await TabEnsemble.open(context, appUrl, { ui: false });
    const first = ensemble.tab(1);
    const stopWriting = await keepWriting(first);
    await ensemble.addServer();
    const fifth = await ensemble.addServer();
    expect(await votersOf(first)).toEqual([1, 2, 3, 4, 5]);
    await ensemble.removeServer(2);
    await ensemble.removeServer(3);
    expect(await votersOf(fifth)).toEqual([1, 4, 5]);
    const acknowledged = await stopWriting();
    expect(acknowledged.length).toBeGreaterThan(0);

    for (const tab of ensemble.tabs) await closeTab(tab);
    const one = await openTab(context, ensemble.url);
    await seated(one);
    const other = await openTab(context, ensemble.url);
    expect(await serving(other)).toMatchObject({ sid: 4, servers: [1, 4, 5] });
    const names = await other.evaluate(async () => globalThis.tabkeeper?.client.getChildren('/'));
    expect(names?.children).toEqual(expect.arrayContaining(acknowledged));
  },
);

test('the page warns before it changes the voters, and replaces one that is gone @gate', async ({
  browser,
  context,
  appUrl,
}) => {
  const ensemble = await TabEnsemble.open(context, appUrl, { ui: false });
  const first = await ensemble.showViews(1);
  await ensemble.addServer({ observer: true });
  await choose(first, 3, 'demote');
  await expect(first.getByTestId('voter-change-risk')).toContainText('reduces fault tolerance');
  await first.keyboard.press('Escape');

  await ensemble.closeTab(3);
  await ensemble.waitForQuorum();
  await choose(first, 2, 'demote');
  await expect(first.getByTestId('voter-change-refused')).toContainText('would lose its quorum');
  await expect(first.getByTestId('voter-change-confirm')).toBeDisabled();
  await first.keyboard.press('Escape');

  await choose(first, 3, 'replace');
  await first.getByTestId('voter-change-confirm').click();
  await expect(first.getByTestId('voter-change')).toBeHidden();
  expect(await votersOf(first)).toEqual([1, 2, 4]);

  const elsewhere = await browser.newContext();
  const newcomer = await openTab(elsewhere, ensemble.url);
  expect(await serving(newcomer)).toMatchObject({ sid: 5, state: 'OBSERVING', servers: [1, 2, 4] });
  await elsewhere.close();
});

test('a room shows both quorums while its first change is in flight', async ({
  context,
  appUrl,
}) => {
  // The leader must not give up on the change while the page draws it.
  const ensemble = await TabEnsemble.open(context, appUrl, {
    settings: { syncLimit: 100 },
    ui: false,
  });
  await ensemble.addServer({ observer: true });
  const page = await ensemble.showViews(await ensemble.leader());
  const leader = ensemble.id(page);
  await page.bringToFront();
  await expect(page.getByTestId('play')).toBeEnabled();
  // An observer acknowledges nothing, so three of the four new voters means all three old ones.
  await ensemble.fault(`hold ${leader === 1 ? 2 : 1} > ${leader}`);
  const promotion = Promise.allSettled([
    page.evaluate(() => globalThis.tabkeeper?.fault('promote 4')),
  ]);
  await expect(page.getByTestId('quorum')).toHaveText([/2 of 3/, /2 of 4, needs 3/]);
  await expect(page.getByTestId('hint')).toBeHidden();
  // The layout is checked on the paused picture.
  await page.getByTestId('play').click();
  await ensemble.fault('heal');
  await promotion;
  await checkView(page, 'joint-quorum', { part: '[data-testid=ring]' });
  await expect(page.getByTestId('joint-quorum')).toBeVisible();

  await page.getByTestId('back-to-live').click();
  await expect(page.getByTestId('why-now')).toContainText(
    'The voters are now servers 1, 2, 3 and 4.',
  );
});

test('a film follows the members, and shows logs only if it has recorded the writes', async ({
  page,
  appUrl,
}, testInfo) => {
  for (const filmData of [true, false]) {
    const film = testInfo.outputPath(`${filmData}.film.gz`);
    const ensemble = await Ensemble.start({
      servers: 3,
      filmData,
      settings: { reconfigEnabled: true },
    });
    await ensemble.fault('replace 1 4');
    await ensemble.saveFilm(film);
    await ensemble.close();
    await page.goto(`${appUrl}inspect`);
    await page.getByTestId('inspect-files').setInputFiles(film);
    await expect(page.getByTestId('member')).toContainText(['Server 2', 'Server 3', 'Server 4']);
    await expect(page.getByTestId('member')).toHaveCount(3);
    await expect(page.getByTestId('logs')).toHaveCount(filmData ? 1 : 0);
  }
});

test('the console reconfigures with the control link, and not with a viewer’s link', async ({
  context,
  appUrl,
}) => {
  const ensemble = await TabEnsemble.open(context, appUrl, { servers: 1, ui: false });
  const [first] = ensemble.tabs as [Page];
  await ensemble.addServer({ observer: true });
  const viewer = await openTab(context, toViewerUrl(ensemble.url));
  await serving(viewer);
  const run = async (page: Page, line: string, output: string): Promise<void> => {
    await ensemble.showViews(page);
    await page.bringToFront();
    await page.getByRole('tab', { name: 'Console' }).click();
    await page.getByTestId('console-line').fill(line);
    await page.getByTestId('console-line').press('Enter');
    await expect(page.getByTestId('console-output')).toContainText(output);
  };
  const add = (sid: number): string => `reconfig -add server.${sid}=tab-${sid}:2888:3888;2181`;
  await run(viewer, add(3), 'Insufficient permission');

  await run(first, `${add(2)} -v 7`, 'version No is not valid');
  await run(first, add(2), 'Committed new configuration');
  await run(viewer, 'config', 'server.2=tab-2:2888:3888:participant');
});

test('an observer’s link returns to a promoted seat, but `addServer` still adds a server', async ({
  context,
  appUrl,
}) => {
  const ensemble = await TabEnsemble.open(context, appUrl, { servers: 1, ui: false });
  await ensemble.addServer();
  await ensemble.closeTab(await ensemble.addServer());
  await ensemble.waitForQuorum();
  expect(ensemble.id(await ensemble.addServer({ observer: true }))).toBe(4);
  const returned = await openTab(context, `${ensemble.url}&observer`);
  await serving(returned);
  expect((await status(returned)).sid).toBe(3);
});
