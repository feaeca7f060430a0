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

const lines = (count: number): string => Array(count).fill('line').join('\n');
const ROW_PIXELS = 30;

/** The editor is measured in one frame and resized in the next, and the tree reacts in the third. */
async function settle(): Promise<void> {
  for (let frame = 0; frame < 4; frame++) await new Promise(requestAnimationFrame);
}

/** Adds `/n0`, `/n1` and so on, and returns a function that selects one and checks that its row stays. */
async function showValues(...values: readonly string[]) {
  const shown = await showApp();
  shown.host.style.height = '36rem';
  for (const [index, value] of values.entries()) await shown.writer.create(`/n${index}`, value);
  await expect.element(znode(`n${values.length - 1}`)).toBeInTheDocument();
  async function select(index: number): Promise<void> {
    const row = znode(`n${index}`);
    await settle();
    await row.hover();
    const { top } = boxOf(row);
    await row.click();
    await expect.element(field).toHaveValue(values[index]);
    await settle();
    expect(boxOf(row).top).toBe(top);
    expect(boxOf(row).bottom).toBeLessThanOrEqual(boxOf(tree).bottom + 1);
  }
  return { ...shown, select };
}

test('selecting gives the editor the height of its value, and at least five lines', async () => {
  const { select } = await showValues('wrapping words '.repeat(30), 'short');
  await select(0);
  expect(countHiddenPixels()).toBe(0);
  const tall = boxOf(field).height;
  await select(1);
  const { height } = boxOf(field);
  expect(height).toBeLessThan(tall);
  await field.fill(lines(5));
  await settle();
  expect([boxOf(field).height, countHiddenPixels()]).toEqual([height, 0]);
});

test('the editor neither covers nor moves the clicked row, also at the end of the list', async () => {
  const { select } = await showValues(lines(50), '', '', lines(51), '', '', '', 'last');
  for (const index of [3, 0, 7]) await select(index);
});

test('the focus and another client’s write leave the editor in place', async () => {
  const { writer, select } = await showValues('short');
  await select(0);
  const before = boxOf(field).toJSON();
  await writer.setData('/n0', lines(20));
  await expect.element(field).toHaveValue(lines(20));
  await field.click();
  await settle();
  expect(boxOf(field).toJSON()).toEqual(before);
});

test('typing grows the editor until three rows remain, and never shrinks it', async () => {
  await showApp();
  await field.fill(lines(8));
  await expect.poll(countHiddenPixels).toBe(0);
  for (const text of [lines(50), '']) {
    await field.fill(text);
    await settle();
    expect(boxOf(tree).height / ROW_PIXELS).toBeCloseTo(3, 1);
  }
});

test('the divider works in a low panel, and the height that the user chose stays', async () => {
  const { host, select } = await showValues(lines(50));
  host.style.height = '26rem';
  await settle();
  const before = boxOf(field).top;
  (page.getByRole('separator').element() as HTMLElement).focus();
  await userEvent.keyboard('{ArrowDown}');
  await settle();
  const { top } = boxOf(field);
  expect(top).toBeGreaterThan(before);
  await select(0);
  await field.fill(lines(60));
  await settle();
  expect(boxOf(field).top).toBe(top);
});

test('a long tree keeps its rows in the page when the editor grows', async () => {
  const { writer } = await showApp();
  await Promise.all(Array.from({ length: 110 }, (_, index) => writer.create(`/n${index}`, '')));
  await expect.element(znode('app')).toHaveAttribute('aria-setsize', '112');
  const { length } = page.getByRole('treeitem').elements();
  await field.fill(lines(50));
  await settle();
  expect(page.getByRole('treeitem').elements()).toHaveLength(length);
});

test.each(['Control', 'Meta'])(
  '%s+S saves and keeps the focus, and Tab reaches Save first',
  async (key) => {
    await showApp();
    await field.fill('first');
    await userEvent.keyboard(`{${key}>}s{/${key}}`);
    await expect.element(znode('app')).toMatchTextContent('first');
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
