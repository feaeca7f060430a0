/** What release 11b265f stored or shared opens intact. Never change its data. */

import { expect, openTab, read, serving, test, write } from 'tabkeeper/playwright';
import { readFileSync } from 'node:fs';
import { restoreProfile } from '../profile.mjs';
import { readTree } from '../readTree.mjs';
import { openBlankPage, restorePrivateFiles } from '../helpers.mjs';

const bytesOf = (name) => readFileSync(new URL(`data/${name}`, import.meta.url));
const textOf = (name) => bytesOf(name).toString().trim();
const members = (page, state) => page.locator(`[data-testid=member][data-state=${state}]`);

test.describe.configure({ timeout: 120_000 });
const soon = expect.configure({ timeout: 60_000 });

async function drop(page, name) {
  await page.evaluate(
    ([fileName, bytes]) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([Uint8Array.from(bytes)], fileName));
      const event = new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true });
      document.body.dispatchEvent(event);
    },
    [name, [...bytesOf(name)]],
  );
}

async function dropOnLab(page, appUrl, name) {
  await page.goto(`${appUrl}lab`);
  await soon(page.getByTestId('member')).toHaveCount(3);
  await drop(page, name);
}

/** Shared runs open paused, in the middle of the first election. */
async function expectRunToPlay(page) {
  await soon(page.getByTestId('member')).toHaveCount(6);
  await page.getByTestId('play').click();
  await soon(members(page, 'LEADING')).toHaveCount(1);
  await soon(members(page, 'OBSERVING')).toHaveCount(1);
}

async function expectLesson(page) {
  await soon(page.getByRole('heading', { name: 'Who has to be there?' })).toBeVisible();
  await soon(page.getByText('the others follow, and Alice is connected')).toBeVisible();
  await soon(members(page, 'LEADING')).toHaveAttribute('data-sid', '3');
}

test('a room whose last write is only in the journal', async ({ context, tabkeeperUrl }) => {
  const profile = JSON.parse(textOf('profile.json'));
  const blank = await openBlankPage(context, tabkeeperUrl);
  await blank.evaluate(restoreProfile, profile);
  await blank.evaluate(restorePrivateFiles, profile.privateFiles);

  const tab = await openTab(context, tabkeeperUrl + profile.fragment);
  expect((await serving(tab)).sid).toBe(1);
  expect(await read(tab, '/app/last')).toBe('only in the journal');
  const tree = await tab.evaluate(`(${readTree})(window.tabkeeper.client)`);
  expect(JSON.parse(tree)).toEqual(profile.tree);
  await write(tab, '/app/later', 'written by a later version');
  expect(await read(tab, '/app/later')).toBe('written by a later version');
});

test('a lab run as a link', async ({ page, tabkeeperUrl }) => {
  await page.goto(tabkeeperUrl + textOf('run.link'));
  await expectRunToPlay(page);
});

test('a lab run as text', async ({ page, tabkeeperUrl }) => {
  await dropOnLab(page, tabkeeperUrl, 'run.txt');
  await expectRunToPlay(page);
});

test('a lab run with data, as a zip', async ({ page, tabkeeperUrl }) => {
  await dropOnLab(page, tabkeeperUrl, 'run.zip');
  // At the saved moment server 1 has not started, unlike in the run that the lab opens with.
  await page.getByTestId('tab-script').click();
  await soon(page.getByText('start 2 3')).toBeVisible();
  await soon(members(page, 'LEADING')).toHaveAttribute('data-sid', '3');
  await soon(members(page, 'FOLLOWING')).toHaveAttribute('data-sid', '2');
});

test('a lesson as a file', async ({ page, tabkeeperUrl }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await dropOnLab(page, tabkeeperUrl, 'lesson.txt');
  await expectLesson(page);
});

test('a lesson as a link', async ({ page, tabkeeperUrl }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.goto(tabkeeperUrl + textOf('lesson.link'));
  await expectLesson(page);
});

test('a film', async ({ page, tabkeeperUrl }) => {
  const { leader } = JSON.parse(textOf('film.json'));
  await page.goto(`${tabkeeperUrl}inspect`);
  await soon(page.getByRole('heading').first()).toBeVisible();
  await drop(page, 'test.film.gz');
  await soon(page.getByRole('heading', { name: 'a film of 11b265f' })).toBeVisible();
  await soon(page.getByTestId('member')).toHaveCount(3);
  await soon(members(page, 'LEADING')).toHaveAttribute('data-sid', String(leader));
});
