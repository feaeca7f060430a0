/** What release b16acf6 stored opens intact. Never change its data. */

import { expect, openTab, read, seated, serving, status, test } from 'tabkeeper/playwright';
import { execFile } from 'node:child_process';
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { openBlankPage } from '../helpers.mjs';
import { restoreProfile } from '../profile.mjs';

const installed = createRequire(import.meta.url).resolve('tabkeeper/package.json');
const program = join(installed, '../bin/tabkeeper.js');
const data = join(import.meta.dirname, 'data');
const recorded = (name) => JSON.parse(readFileSync(join(data, `${name}.json`), 'utf8'));
const soon = expect.configure({ timeout: 45_000 });

test.describe.configure({ timeout: 180_000 });

function readServerFiles(folder) {
  const files = join(folder, 'server-3/version-2');
  return readdirSync(files).map((name) => [name, readFileSync(join(files, name), 'base64')]);
}

test('disks that are ahead of their room stay stopped, and keep their writes', async ({
  browser,
  tabkeeperUrl,
}, testInfo) => {
  const { fragment, profiles } = recorded('room');
  const contexts = [];
  const reopen = async (profile) => {
    const context = await browser.newContext();
    contexts.push(context);
    await (await openBlankPage(context, tabkeeperUrl)).evaluate(restoreProfile, profile);
    return openTab(context, tabkeeperUrl + fragment);
  };
  try {
    // Alone, so that only its stored record can stop it.
    const ahead = await reopen(profiles.ahead);
    expect(await seated(ahead)).toBe(2);
    const notice = ahead.getByTestId('other-copy');
    await soon(notice).toContainText('0x60000');
    const voter = await reopen(profiles.voter);
    expect((await serving(voter)).sid).toBe(1);
    expect(await read(voter, '/epoch-6')).toBeNull();
    expect(await status(ahead)).toMatchObject({ serving: false, stopped: expect.any(String) });

    const folder = testInfo.outputPath('join');
    cpSync(join(data, 'join'), folder, { recursive: true });
    const args = [program, 'join', tabkeeperUrl + fragment, '--data', folder];
    await expect(promisify(execFile)(process.execPath, args)).rejects.toThrow('0x600000003');
    expect(readServerFiles(folder)).toEqual(readServerFiles(join(data, 'join')));

    const download = ahead.waitForEvent('download');
    await notice.getByRole('button', { name: 'Download this copy' }).click();
    expect((await download).suggestedFilename()).toMatch(/^server-2-0x6/);
  } finally {
    for (const context of contexts) await context.close();
  }
});

test('a link to a lesson in format 3', async ({ page, tabkeeperUrl }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.goto(tabkeeperUrl + recorded('lesson').link);
  await soon(page.getByRole('heading', { name: 'Who has to be there?' })).toBeVisible();
  await soon(page.locator('body')).toContainText('PrepRequestProcessor');
});
