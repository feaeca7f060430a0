/** Acknowledged writes survive a killed browser or renderer. */

import type { Page } from '@playwright/test';
import { crash, read, write } from '../harness/ensemble.ts';
import { openWithoutViews, serving } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

const WRITE_COUNT = 60;
const ROOM = 'killed';
const linkTo = (appUrl: string, servers: number): string =>
  `${appUrl}#room=${ROOM}&servers=${servers}&key=AAECAwQFBgcICQoLDA0ODw`;

async function writeMany(pages: readonly Page[], prefix: string): Promise<void> {
  for (let number = 0; number < WRITE_COUNT; number++) {
    await write(pages[number % pages.length] as Page, `/${prefix}${number}`, `value ${number}`);
  }
}

async function expectAll(page: Page, prefix: string): Promise<void> {
  for (let number = 0; number < WRITE_COUNT; number++) {
    expect(await read(page, `/${prefix}${number}`)).toBe(`value ${number}`);
  }
}

test(
  'a killed browser loses no acknowledged write',
  { tag: ['@durability', '@gate'] },
  async ({ newProfile, appUrl }) => {
    const profile = await newProfile();
    const url = linkTo(appUrl, 3);
    const before = await profile.launch();
    const pages: Page[] = [];
    for (let count = 0; count < 3; count++) pages.push(await openWithoutViews(before, url));
    for (const page of pages) await serving(page);
    const killer = await before.newCDPSession(pages[0] as Page);
    await writeMany(pages, 'n');
    const closed = before.waitForEvent('close');
    killer.send('Browser.crash').catch(() => undefined);
    await closed;

    const after = await profile.launch();
    const again: Page[] = [];
    for (let count = 0; count < 3; count++) again.push(await openWithoutViews(after, url));
    for (const page of again) await serving(page);
    for (const page of again) await expectAll(page, 'n');
    await write(again[0] as Page, '/later', 'goes on');
  },
);

test(
  'a killed renderer loses no acknowledged write, and its server comes back at once',
  { tag: ['@durability', '@gate'] },
  async ({ context, appUrl }) => {
    const url = linkTo(appUrl, 1);
    const page = await openWithoutViews(context, url);
    await serving(page);
    await writeMany([page], 'n');
    await crash(page);
    const again = await openWithoutViews(context, url);
    expect((await serving(again)).sid).toBe(1);
    await expectAll(again, 'n');
    await writeMany([again], 'm');
    await again.reload();
    await serving(again);
    await expectAll(again, 'm');
  },
);
