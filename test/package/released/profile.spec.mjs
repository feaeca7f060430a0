/** What a browser has kept of a room since release 0.1.0-1 opens whole: the tree, the settings, and it goes on from there. */

import { expect, openTab, read, serving, test, write } from 'tabkeeper/playwright';
import { readFileSync } from 'node:fs';
import { restoreProfile } from './profile.mjs';
import { readTree } from './readTree.mjs';

const kept = JSON.parse(readFileSync(new URL('0.1.0-1/profile.json', import.meta.url), 'utf8'));

test('a room that 0.1.0-1 has kept', async ({ context, tabkeeperUrl }) => {
  const blank = await context.newPage();
  await blank.route('**/blank', (route) => route.fulfill({ contentType: 'text/html', body: '' }));
  await blank.goto(`${tabkeeperUrl}blank`);
  await blank.evaluate(restoreProfile, kept);

  const tab = await openTab(context, `${tabkeeperUrl}${kept.link}`);
  expect((await serving(tab)).sid).toBe(1);
  const tree = await tab.evaluate(`(${readTree})(window.tabkeeper.client)`);
  expect(JSON.parse(tree)).toEqual(kept.tree);
  await expect(tab.locator('html')).toHaveAttribute(
    'data-theme',
    kept.localStorage['tabkeeper.theme'],
  );
  await write(tab, '/app/later', 'written by a later version');
  expect(await read(tab, '/app/later')).toBe('written by a later version');
});
