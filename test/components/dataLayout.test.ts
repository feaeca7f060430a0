/** How the tree, its notices and the editor share the data panel. */

import { expect, test } from 'vitest';
import { type Locator, page, userEvent } from 'vitest/browser';
import { field, showTree, znode } from './harness/shownTree.ts';

const [tree, save, saved] = [
  page.getByRole('tree'),
  page.getByTestId('save'),
  page.getByTestId('undo'),
];
const boxOf = (part: Locator): DOMRect => part.element().getBoundingClientRect();
const countHiddenPixels = (): number => field.element().scrollHeight - field.element().clientHeight;

/** The size of the tab in a window of 1366 × 650. */
async function showApp() {
  const shown = await showTree();
  Object.assign(shown.host.style, { width: '29rem', height: '29rem' });
  await znode('app').click();
  await expect.element(field).toHaveValue('data');
  return shown;
}

test('a wide panel puts the editor beside the tree, and keeps its draft and focus', async () => {
  const { host } = await showApp();
  await field.fill('line\n'.repeat(15));
  host.style.width = '54rem';
  await expect.poll(() => boxOf(field).left > boxOf(tree).right).toBe(true);
  await expect.element(field).toHaveFocus();
  await expect.element(field).toHaveValue('line\n'.repeat(15));
  expect(countHiddenPixels()).toBe(0);
});

test('the editor grows while it has the focus, and the click that takes the focus still hits its target', async () => {
  await showApp();
  await field.fill('line\n'.repeat(8));
  await expect.poll(countHiddenPixels).toBe(0);
  await userEvent.keyboard('{Control>}s{/Control}');
  await saved.getByRole('button', { name: 'Undo' }).click();
  await expect.element(field).toHaveValue('data');
  await field.fill('line\n'.repeat(8));
  await znode('app').click();
  await expect.poll(countHiddenPixels).toBeGreaterThan(0);
});

test.each(['Control', 'Meta'])(
  '%s+S saves and keeps the focus, and Tab reaches Save first',
  async (key) => {
    await showApp();
    await field.fill('first');
    await userEvent.keyboard(`{${key}>}s{/${key}}`);
    await expect.element(znode('app')).toHaveTextContent('first');
    await expect.element(field).toHaveFocus();
    await userEvent.keyboard('!{Tab}');
    await expect.element(save).toHaveFocus();
  },
);

test('saves, fired watches and a lost quorum cost the tree one row, with the newest watch in view', async () => {
  const { change, writer } = await showApp();
  const { height } = boxOf(tree);
  await page.getByTestId('watch-data').click();
  await field.fill('new');
  await save.click();
  await page.getByTestId('watch-children').click();
  await expect.element(page.getByTestId('watch-children')).toBeDisabled();
  await writer.delete('/app/part');
  change({ isServing: false });
  const fired = page.getByTestId('fired-watches');
  for (const part of [
    saved,
    page.getByTestId('last-known'),
    fired.getByText('NodeChildrenChanged'),
  ])
    await expect.element(part).toBeInViewport({ ratio: 0.95 });
  expect(height - boxOf(tree).height).toBeLessThanOrEqual(boxOf(znode('app')).height);
  await page.getByRole('button', { name: 'Notices in full' }).click();
  await expect.element(fired.getByText('NodeDataChanged')).toBeInViewport({ ratio: 0.95 });
});

test('a confirmation goes by itself unless it is pointed at, and Undo stays in the menu', async () => {
  const { ageConfirmation } = await showApp();
  await field.fill('new');
  await save.click();
  await saved.hover();
  ageConfirmation();
  expect(saved.query()).not.toBeNull();
  await field.hover();
  ageConfirmation();
  expect(saved.query()).toBeNull();
  await page.getByTestId('data-menu').click();
  await page.getByRole('menuitem', { name: 'Undo' }).click();
  await expect.element(field).toHaveValue('data');
});
