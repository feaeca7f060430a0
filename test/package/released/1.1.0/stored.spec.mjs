/** What release 1e8bc8e stored opens intact. Never change its data. */

import { expect, openTab, read, serving, test } from 'tabkeeper/playwright';
import { cpSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { openBlankPage, startCommand } from '../helpers.mjs';
import { restoreProfile } from '../profile.mjs';
import { readTree } from '../readTree.mjs';

const installed = createRequire(import.meta.url).resolve('tabkeeper/package.json');
const program = join(installed, '../bin/tabkeeper.js');
const { fragment, viewerFragment, memberSid, jobCount, profiles, tree } = JSON.parse(
  readFileSync(new URL('data/room.json', import.meta.url), 'utf8'),
);

test.describe.configure({ timeout: 180_000 });

/** The demo may add children to its znode. */
const isStable = ({ path }) => !path.startsWith('/demo');

test('a room keeps its reused seats, and its demo goes on where it was', async ({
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
    return tab;
  };
  const folder = testInfo.outputPath('join');
  cpSync(new URL('data/join', import.meta.url), folder, { recursive: true });
  const host = await reopen(profiles.host, fragment, 1);
  // A viewer made this folder. Since 4.0, it needs a link that may vote.
  const args = ['join', `${tabkeeperUrl}${fragment}&observer`, '--data', folder];
  const member = await startCommand(program, args, /Joined as server (\d+)/);
  try {
    expect(Number(member.match[1])).toBe(memberSid);
    const viewer = await reopen(profiles.viewer, viewerFragment, 0);
    const countJobs = async () => JSON.parse(await read(viewer, '/demo/jobs')).done;
    expect(await countJobs()).toBeGreaterThanOrEqual(jobCount);
    await expect.poll(countJobs, { timeout: 60_000 }).toBeGreaterThan(jobCount + 1);
    expect(await read(viewer, '/demo')).toBe('Tabkeeper demo 1');
    expect(await read(viewer, '/demo/colour')).toBe('teal');
    expect(await read(viewer, '/demo/problem')).toBe('');

    await host.getByTestId('tab-demo').click();
    for (const id of ['demo', 'demo-queue', 'demo-jobs', 'demo-online', 'suggestion']) {
      await expect(host.getByTestId(id)).toBeVisible({ timeout: 45_000 });
    }
    await host.getByTestId('stop-demo').click();
    await expect(host.getByTestId('start-demo')).toBeVisible({ timeout: 45_000 });
    // Read last, since the demo's znodes come and go. Removing it has changed the root.
    const nodes = JSON.parse(await viewer.evaluate(`(${readTree})(window.tabkeeper.client)`));
    expect(nodes.slice(1).filter(isStable)).toEqual(tree.slice(1).filter(isStable));
  } finally {
    await member.stop();
    for (const context of contexts) await context.close();
  }
});
