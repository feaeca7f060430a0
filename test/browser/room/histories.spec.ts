/** People open a shared link at different times and in different browsers. The room keeps its data. */

import type { Page } from '@playwright/test';
import { unzipSync } from 'fflate';
import { readFileSync } from 'node:fs';
import { damageLog } from '../harness/damageLog.ts';
import { read, write } from '../harness/ensemble.ts';
import { startRestartableServer } from '../harness/restartableServer.ts';
import {
  closeTab,
  newLink,
  openTab,
  openWithoutViews,
  readLink,
  seated,
  serving,
} from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';
import { showMoreOptions } from '../harness/invite.ts';

const DURABILITY = { tag: '@durability' };

const picture = (page: Page, name: string) =>
  page.screenshot({ path: test.info().outputPath(`${name}.png`) });

test(
  'a guest waits for a room that nobody is in, and joins when the speaker is back',
  DURABILITY,
  async ({ browser, context, appUrl }) => {
    const first = await openTab(context, appUrl);
    await first.getByTestId('open-room').click();
    await seated(first);
    const opened = context.waitForEvent('page');
    await first.getByTestId('open-tab').first().click();
    const second = await opened;
    await serving(second);
    const url = await readLink(second);
    expect(second.url()).toBe(first.url());
    await write(second, '/speaker', 'kept');
    for (const tab of [first, second]) await closeTab(tab);

    const guest = await openTab(await browser.newContext(), url);
    await expect(guest.getByTestId('waiting')).toContainText('Nobody is in this room right now');
    await picture(guest, 'waiting');
    await openTab(context, url);
    expect((await serving(guest)).sid).toBe(3);
    expect(await read(guest, '/speaker')).toBe('kept');
  },
);

test(
  'two histories that meet keep their data, until a user downloads one and joins the other',
  { tag: ['@durability', '@gate'] },
  async ({ browser, context, appUrl }) => {
    const url = appUrl + newLink(1);
    const earlier = await openWithoutViews(context, url);
    await serving(earlier);
    await write(earlier, '/who', 'speaker');
    await closeTab(earlier);
    const guest = await openTab(await browser.newContext(), url);
    await serving(guest);
    await write(guest, '/who', 'guest');
    const speaker = await openTab(context, url);
    await serving(speaker);
    for (const tab of [speaker, guest])
      await expect(tab.getByTestId('other-copy')).toContainText('started twice');
    expect([await read(speaker, '/who'), await read(guest, '/who')]).toEqual(['speaker', 'guest']);
    await picture(guest, 'other-copy');

    const download = guest.waitForEvent('download');
    await guest.getByRole('button', { name: 'Download this copy' }).click();
    expect((await download).suggestedFilename()).toMatch(/^server-1-0x1\w+\.zip$/);
    await expect(guest.getByTestId('other-copy')).not.toContainText('Restore will refuse');
    await write(guest, '/later', 'x');
    await damageLog(guest, '/who');
    // A serving server saves a new snapshot in place of its damaged log.
    const repaired = guest.waitForEvent('download');
    await guest.getByRole('button', { name: 'Download this copy' }).click();
    const names = Object.keys(unzipSync(readFileSync(await (await repaired).path())));
    expect(names.join().match(/\b(log|snapshot)(?=\.)/g)).toEqual(['snapshot', 'log']);
    await expect(guest.getByTestId('other-copy')).not.toContainText('Restore will refuse');
    await guest.getByRole('button', { name: 'Join the other copy' }).click();
    await guest.getByTestId('join-other-copy').click();
    await expect(guest.getByTestId('my-sid')).toHaveText('Server 2');
    await serving(guest);
    expect(await read(guest, '/who')).toBe('speaker');
    await expect(speaker.getByTestId('other-copy')).toHaveCount(0);
  },
);

test(
  'a minority is told the real cause, and continues in a new room with its data',
  DURABILITY,
  async ({ browser, context }) => {
    const server = await startRestartableServer();
    const url = server.url + newLink(3);
    const gone = await openWithoutViews(await browser.newContext(), url);
    await seated(gone);
    const page = await openTab(context, url);
    await serving(page);
    await write(page, '/kept', 'yes');
    const [noEditing, closed] = [
      page.getByLabel('Viewers cannot edit'),
      page.getByTestId('close-room'),
    ];
    await page.getByTestId('share').click();
    await showMoreOptions(page);
    await noEditing.uncheck();
    await closed.check();
    await page.keyboard.press('Escape');
    await closeTab(gone);
    const notice = page.getByTestId('missing-servers');
    await expect(notice).toContainText('The latest writes may be missing');
    await picture(page, 'minority');
    await server.stop();
    await expect(notice).toContainText('needs the room server');
    await server.start();
    await expect(notice).toContainText('does not have the data');

    await page.getByTestId('continue-in-new-room').click();
    await expect(page.getByTestId('my-sid')).toHaveText('Server 1');
    await serving(page);
    expect(await readLink(page)).not.toBe(url);
    await page.getByTestId('share').click();
    await expect(noEditing).not.toBeChecked();
    await expect(closed).toBeChecked();
    expect(await read(page, '/kept')).toBe('yes');
    await server.stop();
  },
);

test(
  'a server that is ahead of a restored room stays stopped until it is downloaded or wiped',
  { tag: ['@durability', '@gate'] },
  async ({ browser, context, appUrl }) => {
    const url = appUrl + newLink(1);
    let voter = await openWithoutViews(context, url);
    await serving(voter);
    const ahead = await openTab(await browser.newContext(), url);
    await serving(ahead);
    await closeTab(voter);
    const backup = await context.storageState({ indexedDB: true });
    for (const epoch of ['2', '3']) {
      voter = await openWithoutViews(context, url);
      await serving(voter);
      await write(voter, `/epoch-${epoch}`, epoch);
      await serving(ahead);
      expect(await read(ahead, `/epoch-${epoch}`)).toBe(epoch);
      await closeTab(voter);
    }
    await serving(await openWithoutViews(await browser.newContext({ storageState: backup }), url));

    const notice = ahead.getByTestId('other-copy');
    await expect(notice).toContainText('that the rest of the room lacks');
    await ahead.reload();
    await expect(notice).toContainText('This server has writes up to 0x3000000');
    await expect(ahead.evaluate(() => globalThis.tabkeeper?.fault('start 2'))).rejects.toThrow(
      'Download or wipe its disk first',
    );
    const startAgain = notice.getByRole('button', { name: 'Start it again' });
    await expect(startAgain).toBeHidden();
    await picture(ahead, 'ahead');
    const download = ahead.waitForEvent('download');
    await notice.getByRole('button', { name: 'Download this copy' }).click();
    expect((await download).suggestedFilename()).toMatch(/^server-2-0x3/);
    await expect(startAgain).toBeVisible();

    await notice.getByRole('button', { name: 'Wipe and rejoin…' }).click();
    await notice.getByRole('button', { name: 'Wipe it and rejoin' }).click();
    await serving(ahead);
    expect(await ahead.evaluate(() => globalThis.tabkeeper?.client.exists('/epoch-2'))).toBeNull();
  },
);
