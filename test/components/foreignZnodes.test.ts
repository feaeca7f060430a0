/** The Data tab with the znodes of real applications: long values, binary values and long names. */

import { expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { drawn } from './harness/shown.svelte.ts';
import { field, path, showTree, znode } from './harness/shownTree.ts';

/** The size of the tab in a window of 1680 × 1050. */
async function showTab(width = '36rem') {
  const shown = await showTree();
  const host = page.getByTestId('tree-view').element().parentElement;
  Object.assign(host?.style ?? {}, { height: '54rem', width });
  await drawn();
  return shown;
}

function countLines(): number {
  const { lineHeight, paddingTop } = getComputedStyle(field.element());
  return (field.element().clientHeight - 2 * parseFloat(paddingTop)) / parseFloat(lineHeight);
}

test('a long value gets 15 lines, and a short one leaves the space to the tree', async () => {
  const { writer } = await showTab();
  await writer.create('/schema', 'line\n'.repeat(200));
  await znode('app').click();
  await expect.element(field).toHaveValue('data');
  await drawn();
  expect(countLines()).toBeLessThan(6);
  await znode('schema').click();
  await expect.poll(countLines).toBeGreaterThanOrEqual(15);
});

test('the divider stays where the user has put it', async () => {
  const { writer } = await showTab();
  await writer.create('/schema', 'line\n'.repeat(200));
  const divider = page.getByRole('separator').element() as HTMLElement;
  const before = divider.getBoundingClientRect().top;
  divider.focus();
  await userEvent.keyboard('{ArrowUp}');
  const { top } = divider.getBoundingClientRect();
  expect(top).toBeLessThan(before);
  await znode('schema').click();
  await expect.element(path).toMatchTextContent('/schema');
  await drawn();
  await drawn();
  expect(divider.getBoundingClientRect().top).toBe(top);
});

test.each(['36rem', '22rem'])(
  'at %s, hex has a column of text that follows edits',
  async (width) => {
    const { writer } = await showTab(width);
    await writer.create(
      '/master',
      Uint8Array.of(0xff, ...new TextEncoder().encode('hostA, (1) '.repeat(99))),
    );
    await znode('master').click();
    const column = page.getByTestId('printable');
    await expect.element(column).toMatchTextContent('·hostA');
    // Both wrap into the same number of lines, and scroll as one.
    const text = document.createRange();
    text.selectNodeContents(column.element());
    const digits = field.element() as HTMLElement;
    expect(digits.scrollHeight).toBe(digits.clientHeight);
    digits.style.height = '0';
    expect(Math.abs(digits.scrollHeight - text.getBoundingClientRect().height)).toBeLessThan(8);
    digits.style.height = '';
    expect(page.getByTestId('save').element().getBoundingClientRect().bottom).toBeLessThanOrEqual(
      page.getByTestId('tree-view').element().getBoundingClientRect().bottom,
    );

    await field.fill('ff 68 6f 73 74 42');
    await expect.element(column).toMatchTextContent(/^·hostB$/);
    await page.getByTestId('save').click();
    await expect
      .poll(async () => (await writer.getData('/master')).data)
      .toEqual(Uint8Array.of(0xff, 0x68, 0x6f, 0x73, 0x74, 0x42));
  },
);

test('a long name keeps its sequence number in view, and hidden characters are shown', async () => {
  const { writer } = await showTab('22rem');
  const name = `_c_${'0f8fad5b-d9cb-469f-a165-70867728950e'.repeat(2)}-lock-0000000012`;
  await writer.create(`/${name}`, 'a value');
  await writer.create('/app \u200b ', '');
  await expect.element(znode(name)).toBeVisible();
  const end = page.getByText('-0000000012', { exact: true }).element();
  expect(end.scrollWidth).toBe(end.clientWidth);
  expect(end.getBoundingClientRect().right).toBeLessThan(
    znode(name).element().getBoundingClientRect().right,
  );
  await znode('app \\u200b␣').click();
  await expect.element(path).toMatchTextContent('/app \\u200b␣');
});
