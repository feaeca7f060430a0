/** What release 910d92a stored opens intact. Never change its data. */

import { expect, openTab, read, serving, test, write } from 'tabkeeper/playwright';
import { cpSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { openBlankPage, startCommand } from '../helpers.mjs';
import { restoreProfile } from '../profile.mjs';
import { readTree } from '../readTree.mjs';

const installed = createRequire(import.meta.url).resolve('tabkeeper/package.json');
const program = join(installed, '../bin/tabkeeper.js');
const { fragment, viewerFragment, profiles, tree } = JSON.parse(
  readFileSync(new URL('data/room.json', import.meta.url), 'utf8'),
);

test.describe.configure({ timeout: 180_000 });

test('a shared room with a join folder keeps its seats, its data and its viewers’ setting', async ({
  browser,
  tabkeeperUrl,
}, testInfo) => {
  const contexts = [];
  const reopen = async (profile, link, sid) => {
    const context = await browser.newContext();
    contexts.push(context);
    await (await openBlankPage(context, tabkeeperUrl)).evaluate(restoreProfile, profile);
    const tab = await openTab(context, tabkeeperUrl + link);
    expect((await serving(tab)).sid).toBe(sid);
    expect(JSON.parse(await tab.evaluate(`(${readTree})(window.tabkeeper.client)`))).toEqual(tree);
    return tab;
  };
  const folder = testInfo.outputPath('join');
  cpSync(new URL('data/join', import.meta.url), folder, { recursive: true });
  const member = await startCommand(program, ['join', tabkeeperUrl + fragment, '--data', folder]);
  try {
    // The guest missed the last write, so it must come from the folder.
    await reopen(profiles.guest, fragment, 3);
    const viewer = await reopen(profiles.viewer, viewerFragment, 0);
    await expect(write(viewer, '/viewer', '')).rejects.toThrow('viewers cannot edit');
    await write(await reopen(profiles.host, fragment, 1), '/app/later', 'later');
    expect(await read(viewer, '/app/later')).toBe('later');

    // The viewer had left before `/app/last`. Its copy is not updated, and opens as a room of its own.
    await Promise.all([
      viewer.waitForEvent('load'),
      viewer.getByTestId('open-stranded-data').click(),
    ]);
    await serving(viewer);
    const copy = JSON.parse(await viewer.evaluate(`(${readTree})(window.tabkeeper.client)`));
    const listValues = (nodes) =>
      nodes.filter(({ path }) => path.startsWith('/app')).map(({ path, data }) => [path, data]);
    expect(listValues(copy)).toEqual(listValues(tree).filter(([path]) => path !== '/app/last'));
  } finally {
    await member.stop();
    for (const context of contexts) await context.close();
  }
});
