/** The znode data editor: what its text, JSON, hex and gzip views show, reject and save. */

import { beforeEach, expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import DataEditor from '../../src/ui/panels/data/editor/DataEditor.svelte';
import type { SelectedZnode } from '../../src/ui/panels/data/state/selection.svelte.ts';
import { UnsavedTexts } from '../../src/ui/panels/data/editor/unsavedTexts.ts';
import { zxid } from '../../src/core/wire/ids.ts';
import { show } from './harness/shown.svelte.ts';

beforeEach(() => sessionStorage.clear());

const encoder = new TextEncoder();
const decoder = new TextDecoder();

function znodeOf(data: Uint8Array | string, mzxid = 1n): SelectedZnode {
  const bytes = typeof data === 'string' ? encoder.encode(data) : data;
  const stat = {
    czxid: zxid(1n),
    mzxid: zxid(mzxid),
    ctime: 0,
    mtime: 0,
    version: 0,
    cversion: 0,
    aversion: 0,
    ephemeralOwner: 0n,
    dataLength: bytes.length,
    numChildren: 0,
    pzxid: zxid(1n),
  };
  return { path: '/node', data: bytes, stat, isDeleted: false };
}

function showZnode(znode: SelectedZnode) {
  const saved: Uint8Array[] = [];
  const onsave = (data: Uint8Array): Promise<boolean> => {
    saved.push(data);
    return Promise.resolve(true);
  };
  const { change } = show(DataEditor, {
    znode,
    disabled: false,
    mayEdit: true,
    drafts: new UnsavedTexts('room'),
    onsave,
  });
  return { saved, change };
}

const field = page.getByTestId('data');
const save = page.getByTestId('save');
const format = page.getByTestId('data-format');
const problem = page.getByTestId('data-problem');

async function switchTo(view: string): Promise<void> {
  await format.click();
  await page.getByTestId(`view-${view}`).click();
  await expect.element(page.getByRole('menu')).not.toBeInTheDocument();
}

test('the editor opens the view that shows most of the bytes', async () => {
  const { change } = showZnode(znodeOf('plain'));
  await expect.element(format).toMatchTextContent('Text');
  await expect.element(field).toHaveValue('plain');
  change({ znode: znodeOf('{"a":[1]}', 2n) });
  await expect.element(format).toMatchTextContent('JSON');
  await expect.element(field).toHaveValue('{\n  "a": [\n    1\n  ]\n}');
  change({ znode: znodeOf(new Uint8Array([0xff, 0x00, 0x41]), 3n) });
  await expect.element(format).toMatchTextContent('Hex');
  await expect.element(field).toHaveValue('ff 00 41');
});

test('the editor refuses to save invalid JSON, and says why', async () => {
  const { saved } = showZnode(znodeOf('{"a":1}'));
  await expect.element(field).toHaveValue('{\n  "a": 1\n}');
  await expect.element(save).toBeDisabled();
  await field.fill('{"a":');
  await expect.element(field).toHaveAttribute('aria-invalid', 'true');
  await expect.element(problem).not.toMatchTextContent(/^$/);
  await expect.element(save).toBeDisabled();
  await field.fill('{"a":2}');
  await expect.element(problem).toMatchTextContent(/^$/);
  await save.click();
  expect(saved.map((bytes) => decoder.decode(bytes))).toEqual(['{"a":2}']);
});

test('the editor saves hex as bytes', async () => {
  const { saved } = showZnode(znodeOf('AB'));
  await switchTo('hex');
  await expect.element(field).toHaveValue('41 42');
  await field.fill('41 4');
  await expect.element(save).toBeDisabled();
  await field.fill('41 00 ff');
  await save.click();
  expect(saved).toEqual([new Uint8Array([0x41, 0x00, 0xff])]);
});

test('the editor decompresses text to show it, and compresses it again to save it', async () => {
  const packing = new Blob(['packed text']).stream().pipeThrough(new CompressionStream('gzip'));
  const packed = new Uint8Array(await new Response(packing).arrayBuffer());
  const { saved } = showZnode(znodeOf(packed));
  await expect.element(format).toMatchTextContent('Gzip');
  await expect.element(field).toHaveValue('packed text');
  await field.fill('other text');
  await save.click();
  await expect.poll(() => saved.length).toBe(1);
  const bytes = new Uint8Array(saved[0] ?? []);
  const unpacking = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  expect(await new Response(unpacking).text()).toBe('other text');
});

test('typing a letter into a text with Windows line endings changes only that letter', async () => {
  const { saved, change } = showZnode(znodeOf('first\r\nsecond\r\n'));
  await expect.element(field).toHaveValue('first\nsecond\n');
  await field.click();
  await userEvent.keyboard('{Control>}{End}{/Control}x');
  await save.click();
  await expect.poll(() => saved.length).toBe(1);
  expect(decoder.decode(saved[0])).toBe('first\r\nsecond\r\nx');

  // The user has undone the change by hand, so there is nothing to save.
  change({ znode: znodeOf('first\r\nsecond\r\nx', 2n) });
  await field.click();
  await userEvent.keyboard('{Control>}{End}{/Control}y');
  await expect.element(save).toBeEnabled();
  await userEvent.keyboard('{Backspace}');
  await expect.element(save).toBeDisabled();
});

test('a draft is kept while the znode is unchanged, and the user can discard it', async () => {
  const { change } = showZnode(znodeOf('read'));
  await expect.element(field).toHaveValue('read');
  await field.click();
  await userEvent.keyboard('{Control>}a{/Control}typed');
  await expect.element(field).toHaveValue('typed');
  change({ znode: znodeOf('read') });
  await expect.element(field).toHaveValue('typed');
  await page.getByRole('button', { name: 'Discard changes' }).click();
  await expect.element(field).toHaveValue('read');
  change({ znode: znodeOf('by another', 2n) });
  await expect.element(field).toHaveValue('by another');
});

test('a draft survives a change by another user; the editor reports the change, and the button says “Save anyway”', async () => {
  const { saved, change } = showZnode(znodeOf('read'));
  await expect.element(field).toHaveValue('read');
  await field.fill('typed');
  change({ znode: znodeOf('{"by":"another"}', 2n) });
  await expect.element(page.getByTestId('conflict')).toBeVisible();
  await expect.element(field).toHaveValue('typed');
  await expect.element(save).toMatchTextContent('Save anyway');
  await save.click();
  await expect.poll(() => saved.length).toBe(1);
  change({ znode: znodeOf('typed', 3n) });
  await expect.element(page.getByTestId('conflict')).not.toBeInTheDocument();
  await expect.element(save).toBeDisabled();

  await field.fill('typed again');
  change({ znode: znodeOf('by a third', 4n) });
  await page.getByRole('button', { name: 'Discard changes' }).click();
  await expect.element(field).toHaveValue('by a third');

  await field.fill('typed');
  change({ znode: znodeOf('by a fourth', 5n) });
  await field.fill('by a third');
  await expect.element(field).toHaveValue('by a fourth');
});

test('a draft carries over to another view, or the editor says why it cannot', async () => {
  const { saved } = showZnode(znodeOf('{"a":1}'));
  await expect.element(field).toHaveValue('{\n  "a": 1\n}');
  await field.fill('{"a":');
  await switchTo('hex');
  await expect.element(format).toMatchTextContent('JSON');
  await expect.element(field).toHaveValue('{"a":');
  await switchTo('text');
  await expect.element(field).toHaveValue('{"a":');
  await switchTo('hex');
  await expect.element(field).toHaveValue('7b 22 61 22 3a');
  await switchTo('gzip');
  await expect.element(problem).toMatchTextContent('This data is not gzipped.');
  await expect.element(field).toHaveValue('7b 22 61 22 3a');
  await save.click();
  expect(saved.map((bytes) => decoder.decode(bytes))).toEqual(['{"a":']);
});

test('an outage disables Save and not the field, which only a viewer cannot edit', async () => {
  const { change } = showZnode(znodeOf('read'));
  await expect.element(field).toHaveValue('read');
  await field.fill('typed');
  change({ disabled: true });
  await userEvent.keyboard(' on');
  await expect.element(field).toHaveValue('typed on');
  await expect.element(save).toBeDisabled();
  change({ mayEdit: false });
  await expect.element(field).toHaveAttribute('readonly');
  await expect.element(field).toHaveFocus();
});

test('a draft survives a look at other znodes, until it is saved, and is a conflict if its znode is created again', async () => {
  const { change } = showZnode(znodeOf('stored'));
  const other = { ...znodeOf('other'), path: '/other' };
  const lookAway = async (): Promise<void> => {
    change({ znode: { ...other, path: '/in-passing' } });
    change({ znode: other });
    await expect.element(field).toHaveValue('other');
  };
  await expect.element(field).toHaveValue('stored');
  await switchTo('hex');
  await field.fill('41');
  await lookAway();
  change({ znode: { ...other, path: '/in-passing' } });
  await expect.element(save).toBeDisabled();
  change({ znode: znodeOf('changed', 2n) });
  await expect.element(field).toHaveValue('41');
  await expect.element(page.getByTestId('conflict')).toBeVisible();

  await save.click();
  await lookAway();
  change({ znode: znodeOf('A', 3n) });
  await expect.element(field).toHaveValue('41');
  await expect.element(save).toBeDisabled();

  await field.fill('42');
  await lookAway();
  const again = znodeOf('C', 4n);
  change({ znode: { ...again, stat: { ...again.stat, czxid: zxid(4n) } } });
  await expect.element(page.getByTestId('conflict')).toBeVisible();
  await expect.element(field).toHaveValue('42');
});

test('the editor shows the beginning of large data, and all of it on request', async () => {
  const { saved } = showZnode(znodeOf('x'.repeat(300_000)));
  await expect.element(page.getByTestId('data-part')).toBeVisible();
  await expect.element(field).toHaveValue('x'.repeat(100_000));
  await expect.element(field).toHaveAttribute('readonly');
  await expect.element(save).toBeDisabled();
  await page.getByRole('button', { name: 'Show all' }).click();
  await field.fill('short');
  await save.click();
  expect(saved.map((data) => decoder.decode(data))).toEqual(['short']);
});

test.each([
  ['more text', '{"a":1} and more', false],
  ['the old value', 'old', false],
  ['text before a look at another znode', '{"a":1} and more', true],
])('what is typed during a save stays as a draft: %s', async (_what, typed, looksAway) => {
  const { change } = showZnode(znodeOf('old'));
  let finish = (_isSaved: boolean): void => {};
  change({ onsave: () => new Promise<boolean>((resolve) => (finish = resolve)) });
  await field.fill('{"a":1}');
  await save.click();
  await field.fill(typed);
  if (looksAway) change({ znode: { ...znodeOf('other'), path: '/other' } });
  await expect.element(field).toHaveValue(looksAway ? 'other' : typed);
  change({ znode: znodeOf('{"a":1}', 2n) });
  finish(true);
  await expect.element(save).toBeEnabled();
  await expect.element(save).toMatchTextContent(/^Save$/);
  await expect.element(field).toHaveValue(typed);
  await page.getByRole('button', { name: 'Discard changes' }).click();
  await expect.element(field).toHaveValue('{"a":1}');
});

test('the tab stores unsaved text in format 1, until it is discarded', async () => {
  showZnode(znodeOf('old'));
  await expect.element(field).toHaveValue('old');
  await field.fill('mine');
  expect(JSON.parse(sessionStorage.getItem('tabkeeper/room/unsaved.1') ?? '')).toEqual([
    { path: '/node', mzxid: '0x1', view: 'text', text: 'mine' },
  ]);
  await page.getByRole('button', { name: 'Discard changes' }).click();
  await expect.element(field).toHaveValue('old');
  expect(sessionStorage.length).toBe(0);
});

test.each([
  [1n, 'Save'],
  [2n, 'Save anyway'],
])('stored text opens on a znode with the mzxid %s, and offers %s', async (mzxid, label) => {
  const stored = '[{"path":"/node","mzxid":"0x1","view":"text","text":"mine"}]';
  sessionStorage.setItem('tabkeeper/room/unsaved.1', stored);
  showZnode(znodeOf('old', mzxid));
  await expect.element(field).toHaveValue('mine');
  await expect.element(save).toMatchTextContent(new RegExp(`^${label}$`));
  expect(sessionStorage.getItem('tabkeeper/room/unsaved.1')).toBe(stored);
});
