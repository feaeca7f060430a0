/** Records the films in this folder from real tabs: `node test/unit/events/replay/recordings/record.mjs <the app's URL>`. */
import { writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { chromium } from '@playwright/test';
import { ensureChromium } from '../../../../../scripts/setup/chromium.mjs';
import { create, openRoom, openTab } from '../../../../../scripts/screenshots/room.mjs';

const executablePath = await ensureChromium();
const browser = await chromium.launch({ executablePath, args: ['--no-sandbox'] });
const context = await browser.newContext({ baseURL: process.argv[2] });
context.setDefaultTimeout(60_000);
const status = (tab) => tab.evaluate(() => globalThis.tabkeeper.status());
const fault = (tab, line) => tab.evaluate((text) => globalThis.tabkeeper.fault(text), line);
const servesAfter = (tab, epoch) =>
  tab.waitForFunction((old) => {
    const now = globalThis.tabkeeper.status();
    return now.serving && now.epoch > old;
  }, epoch);

const { url, leader, followers } = await openRoom(context);
const [viewer] = followers;
await create(viewer, '/a', '1');
await leader.close({ runBeforeUnload: true });
await servesAfter(viewer, 1);
await create(viewer, '/b', '2');
const tabs = [...followers, await openTab(context, url)];
await servesAfter(tabs[2], 1);
for (const verb of ['crash', 'freeze', 'partition']) {
  const { leader: sid, epoch, servers } = await status(viewer);
  const others = servers.filter((other) => other !== sid).join(' ');
  await fault(viewer, verb === 'partition' ? `partition ${sid} | ${others}` : `${verb} ${sid}`);
  await servesAfter(viewer, epoch);
  await create(viewer, `/${verb}`, '');
  await fault(viewer, 'heal');
  for (const tab of tabs) await servesAfter(tab, epoch);
}
await create(viewer, '/end', '');
for (const [name, tab] of Object.entries({ survivor: viewer, reopened: tabs[2] })) {
  const film = await tab.evaluate(() => globalThis.tabkeeper.film());
  writeFileSync(new URL(`${name}.jsonl.gz`, import.meta.url), gzipSync(film));
}
await browser.close();
