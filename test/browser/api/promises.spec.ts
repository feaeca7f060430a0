/**
 * A room's guarantees: one shared tree, and no acknowledged write is lost when tabs close, crash or
 * fill their disk.
 */

import type { Page } from '@playwright/test';
import { openRoom, read, write } from '../harness/ensemble.ts';
import {
  newLink,
  openTab,
  openWithoutViews,
  PATIENCE_MS,
  seated,
  sees,
  serving,
} from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';
import { canMount, fillStorage } from '../harness/profile.ts';
import { shareEnsemble } from '../harness/sharedRoom.ts';

test.describe('in a room of three', () => {
  const shared = shareEnsemble({ ui: false });

  test('tabs read what another tab writes', async () => {
    const pages = shared().tabs;
    const [first, ...rest] = pages;
    expect(await write(first as Page, '/greeting', 'hello')).toBe('/greeting');
    for (const page of rest) expect(await read(page, '/greeting')).toBe('hello');
  });

  test('a watch set in one tab fires when another tab writes', async () => {
    const pages = shared().tabs;
    const [watcher, writer] = pages as [Page, Page, Page];
    await write(writer, '/watched', 'before');
    const fired = watcher.evaluate(async () => {
      const client = globalThis.tabkeeper?.client;
      if (client === undefined) throw new Error('not joined');
      await client.sync('/');
      return new Promise<{ type: number; path: string }>((resolve, reject) => {
        client
          .exists('/watched', ({ type, path }) => resolve({ type, path }))
          .then(() => document.body.setAttribute('data-armed', ''), reject);
      });
    });
    await watcher.waitForSelector('body[data-armed]');
    await writer.evaluate(() => globalThis.tabkeeper?.client.setData('/watched', 'after'));
    expect(await fired).toEqual({ type: 3, path: '/watched' });
  });

  test('a fourth tab observes: it reads, writes through the leader, and has no vote', async () => {
    const ensemble = shared();
    await write(ensemble.tab(1), '/seen', 'by all');
    await using fourth = await openTab(ensemble.tab(1).context(), ensemble.url);
    const { state, sid, servers } = await serving(fourth);
    expect(state).toBe('OBSERVING');
    expect(servers).not.toContain(sid);
    expect(await read(fourth, '/seen')).toBe('by all');
    await write(fourth, '/written', 'by an observer');
    expect(await read(ensemble.tab(3), '/written')).toBe('by an observer');
  });

  test('the other two tabs keep serving when the leader’s renderer crashes', async () => {
    const ensemble = shared();
    await write(await ensemble.leader(), '/kept', 'yes');
    const former = await ensemble.crash();
    await expect(ensemble).toHaveZnode('/kept', 'yes');
    await sees(await ensemble.leader(), former, 'crashed');
  });
});

test('a session without a running tab expires with its ephemeral nodes, and the tab later opens a new one', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ ui: false });
  const [paused] = (await ensemble.followers()) as [Page];
  await ensemble.showViews(paused);
  await paused.evaluate(async () => {
    const room = globalThis.tabkeeper;
    await room?.client.create('/mine', 'x', { mode: 1 });
    room?.stop();
  });
  await expect(ensemble).not.toHaveZnode('/mine', { timeout: 60_000 });
  await paused.evaluate(() => globalThis.tabkeeper?.start());
  await serving(paused);
  await expect
    .poll(() => paused.evaluate(() => globalThis.tabkeeper?.client.state), {
      timeout: PATIENCE_MS,
    })
    .toBe('connected');
  expect(await write(paused, '/again', 'y')).toBe('/again');
  await expect(paused.getByRole('treeitem', { name: 'again' })).toBeVisible();
});

test(
  'closing and reopening the leader’s tab loses no acknowledged write',
  { tag: ['@durability', '@gate'] },
  async ({ openEnsemble }) => {
    const ensemble = await openEnsemble({ ui: false });
    await write(await ensemble.leader(), '/before', '1');
    const former = await ensemble.closeLeader();
    await write(await ensemble.leader(), '/while', '2');

    const reopened = await ensemble.reopen();
    expect(await ensemble.status(reopened)).toMatchObject({ sid: former, state: 'FOLLOWING' });
    await write(reopened, '/after', '3');
    for (const page of ensemble.tabs) {
      expect(await read(page, '/before')).toBe('1');
      expect(await read(page, '/while')).toBe('2');
      expect(await read(page, '/after')).toBe('3');
    }
  },
);

test('a second browser joins through the room server', async ({ browser, appUrl }) => {
  const url = appUrl + newLink(3);
  const contexts = await Promise.all([browser.newContext(), browser.newContext()]);
  const pages = await Promise.all(contexts.map((context) => openWithoutViews(context, url)));
  await Promise.all(pages.map(serving));
  await write(pages[0] as Page, '/across', 'browsers');
  expect(await read(pages[1] as Page, '/across')).toBe('browsers');
  for (const context of contexts) await context.close();
});

test(
  'closing and reopening all tabs loses no acknowledged write',
  { tag: ['@durability', '@gate'] },
  async ({ newProfile, appUrl }) => {
    const profile = await newProfile();
    const before = await profile.launch();
    const { url, pages } = await openRoom(before, appUrl);
    for (let number = 0; number < 20; number++) {
      await write(pages[number % 3] as Page, `/n${number}`, `value ${number}`);
    }
    await before.close();

    const after = await profile.launch();
    const again = [];
    for (let count = 0; count < 3; count++) again.push(await openWithoutViews(after, url));
    await Promise.all(again.map(serving));
    for (let number = 0; number < 20; number++) {
      expect(await read(again[number % 3] as Page, `/n${number}`)).toBe(`value ${number}`);
    }
  },
);

test('a server with a full disk stops and reports it, and the others keep serving', async ({
  context,
  newProfile,
  appUrl,
}) => {
  test.skip(!canMount, 'making a disk that is really full takes Linux and root');
  const narrow = await (await newProfile(48)).launch();
  const url = appUrl + newLink(3);
  const first = await openWithoutViews(context, url);
  await seated(first);
  const second = await openWithoutViews(context, url);
  await seated(second);
  const third = await openTab(narrow, url);
  await Promise.all([first, second, third].map(serving));

  await fillStorage(third);
  await first.evaluate(async () => {
    const client = globalThis.tabkeeper?.client;
    if (client === undefined) throw new Error('not joined');
    const block = 'x'.repeat(500_000);
    // If the stopping server is the leader, the outcome of a write in flight may be unknown. The test then repeats it.
    const createSurely = async (path: string): Promise<void> => {
      try {
        await client.create(path, block);
      } catch {
        await client.connected();
        if ((await client.exists(path)) === null) await createSurely(path);
      }
    };
    for (let number = 0; number < 8; number++) await createSurely(`/block${number}`);
  });
  await third.waitForFunction(() => globalThis.tabkeeper?.status().stopped !== null, null, {
    timeout: PATIENCE_MS,
  });
  await expect(third.getByTestId('standing')).toContainText('This server has stopped');
  for (const page of [first, second]) await serving(page);
  expect(await read(second, '/block7')).toHaveLength(500_000);
});
