/** What release baacdfc stored opens intact. Never change its data. */

import { expect, openTab, read, serving, test } from 'tabkeeper/playwright';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { openBlankPage } from '../helpers.mjs';
import { restoreProfile } from '../profile.mjs';

test.describe.configure({ timeout: 180_000 });

test('two of a room’s three disks form a quorum with its data', async ({
  context,
  tabkeeperUrl,
}) => {
  const file = join(import.meta.dirname, 'data/room.json');
  const { fragment, profile } = JSON.parse(readFileSync(file, 'utf8'));
  await (await openBlankPage(context, tabkeeperUrl)).evaluate(restoreProfile, profile);
  const url = tabkeeperUrl + fragment;
  for (const tab of [await openTab(context, url), await openTab(context, url)]) {
    await serving(tab);
    expect(await read(tab, '/release')).toBe('1.3.0');
  }
});
