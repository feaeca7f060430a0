/** Creating znodes in the Data panel, and how new ones appear in the tree. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { Op, type ZooKeeper } from '../../src/client/zooKeeper.ts';
import { CreateMode } from '../../src/core/wire/createModes.ts';
import { ErrorCode, KeeperError } from '../../src/core/wire/errorCodes.ts';
import { DEMO_MARK } from '../../src/room/demo/layout.ts';
import { ignoreComposingKeys } from '../../src/ui/base/util/composing.ts';
import { SMALL_TREE_COUNT } from '../../src/ui/panels/data/tree/newZnodes.ts';
import { field, path, showTree, znode } from './harness/shownTree.ts';

const dialog = page.getByRole('dialog');
const newPath = page.getByTestId('create-path');
const note = page.getByTestId('create-note');
const openForm = () => page.getByTestId('create').click();

async function create(keys: string): Promise<string> {
  await openForm();
  await userEvent.keyboard(`${keys}{Enter}`);
  await expect.element(dialog).not.toBeInTheDocument();
  return path.element().textContent;
}

/** Returns a function that lets the client's creates through. */
function holdCreates(client: ZooKeeper): () => void {
  const send = client.create.bind(client);
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => (release = resolve));
  vi.spyOn(client, 'create').mockImplementation((...args) => released.then(() => send(...args)));
  return release;
}

test('a name goes under the znode that the user chose, and an absolute path replaces the suggestion', async () => {
  await showTree();
  expect(await create('/first')).toBe('/first');
  expect(await create('second')).toBe('/second');
  await znode('app').click();
  expect(await create('a')).toBe('/app/a');
  expect(await create('b/')).toBe('/app/b');
  expect(await create('/third')).toBe('/third');
  expect(await create('{Backspace}fourth')).toBe('/fourth');
  await expect.element(page.getByTestId('create')).toHaveFocus();
});

test('a pasted path replaces the example, wherever the caret is', async () => {
  await showTree();
  await page.getByTestId('search').fill('/pasted/path');
  await page.getByTestId('search').tripleClick();
  await userEvent.cut();
  await openForm();
  await userEvent.keyboard('{End}');
  await userEvent.paste();
  await expect.element(newPath).toHaveValue('/pasted/path');
});

test('the suggestion follows the chosen row, unless that cannot have children', async () => {
  const { writer } = await showTree();
  await writer.create('/lock', '', { mode: CreateMode.EPHEMERAL });
  await openForm();
  for (const name of ['lock', 'zookeeper']) {
    await znode('app').click();
    await expect.element(newPath).toHaveValue('/app/');
    await znode(name).click();
    await expect.element(newPath).toHaveValue('/');
  }
});

test('missing parents are announced, and created as persistent znodes even if another client is faster', async () => {
  const { client, writer } = await showTree();
  await openForm();
  await newPath.fill('/app/a/b/c');
  await expect.element(note).toMatchTextContent('Also creates /app/a and /app/a/b.');
  await page.getByTestId('create-mode').selectOptions('Ephemeral');
  const release = holdCreates(client);
  await page.getByTestId('create-confirm').click();
  await expect.poll(() => client.create).toHaveBeenCalled();
  await writer.create('/app/a');
  release();
  await expect.element(path).toMatchTextContent('/app/a/b/c');
  expect((await client.exists('/app/a/b'))?.ephemeralOwner).toBe(0n);
  expect((await client.exists('/app/a/b/c'))?.ephemeralOwner).toBe(client.sessionId);
});

test('an invalid path is explained, and creates no parents', async () => {
  const { client } = await showTree();
  await openForm();
  await userEvent.keyboard('/new//x{Enter}');
  await expect.element(dialog.getByRole('alert')).toMatchTextContent(/^A path /);
  expect(await client.exists('/new')).toBeNull();
});

test.each([
  ['/late', 'creation', 'Created /late.'],
  ['/app', 'problem', 'Cannot create /app: it already exists.'],
])(
  'a waiting write to %s reports its outcome after its form has closed, and leaves the next form alone',
  async (wanted, testId, text) => {
    const { client } = await showTree();
    const release = holdCreates(client);
    await openForm();
    await userEvent.keyboard(`${wanted}{Enter}`);
    await expect.element(note).toMatchTextContent('Waiting for a majority');
    await userEvent.keyboard('{Escape}');
    await expect.element(page.getByTestId('creation')).toMatchTextContent(`to save ${wanted}`);
    await openForm();
    await userEvent.keyboard('next');
    release();
    await expect.element(page.getByTestId(testId)).toMatchTextContent(text);
    await expect.element(newPath).toHaveValue('/next');
    await expect.element(path).toMatchTextContent(/^\/$/);
  },
);

test.each([
  [[], 'Your write to /new was never committed, and is lost.'],
  [[Op.create('/new')], 'The reply was lost, but /new exists now.'],
  [[Op.create('/new'), Op.delete('/new')], 'The reply was lost, and /new does not exist.'],
])('the next session finds out what became of a create without a reply (%#)', async (ops, text) => {
  const { client, writer, renewSession } = await showTree();
  vi.spyOn(client, 'create').mockRejectedValue(new KeeperError(ErrorCode.ConnectionLoss, '/'));
  await openForm();
  await userEvent.keyboard('new{Enter}');
  await expect.element(dialog).toMatchTextContent('may or may not have been applied');
  await userEvent.keyboard('{Escape}');
  if (ops.length > 0) await writer.multi(ops);
  renewSession();
  await expect.element(page.getByText(text)).toBeVisible();
});

test.each(['create', 'access'])(
  'the Escape of an input method does not close the dialog of %s',
  async (testId) => {
    onTestFinished(ignoreComposingKeys());
    await showTree();
    await page.getByTestId(testId).click();
    const input = dialog.getByRole('textbox').first();
    await input.click();
    const init = { key: 'Escape', isComposing: true, bubbles: true, cancelable: true };
    input.element().dispatchEvent(new KeyboardEvent('keydown', init));
    await input.fill('still here');
    await userEvent.keyboard('{Escape}');
    await expect.element(dialog).not.toBeInTheDocument();
  },
);

test('another client’s new znode is revealed, but not in a collapsed znode or the demo', async () => {
  const { writer } = await showTree();
  await writer.create('/app/part/deep');
  await expect.element(znode('deep')).toBeVisible();
  await expect.element(path).toMatchTextContent(/^\/$/);

  await znode('app 1').getByRole('button', { includeHidden: true }).click();
  await writer.create('/demo', DEMO_MARK);
  await expect.element(znode('demo')).toMatchTextContent(DEMO_MARK);
  await writer.multi(
    ['/app/hidden', '/demo/jobs', '/x', '/x/shown'].map((each) => Op.create(each)),
  );
  await expect.element(znode('shown')).toBeVisible();
  for (const name of ['hidden', 'jobs']) expect(znode(name).query()).toBeNull();
});

test('a user’s own /demo unfolds', async () => {
  const { writer } = await showTree();
  await writer.multi([Op.create('/demo'), Op.create('/demo/mine')]);
  await expect.element(znode('mine')).toBeVisible();
});

test('a large tree does not unfold', async () => {
  const { writer } = await showTree();
  await writer.multi([
    ...Array.from({ length: SMALL_TREE_COUNT }, (_, at) => Op.create(`/app/n-${at}`)),
    Op.setData('/', 'done'),
  ]);
  // An update reads the selected znode last.
  await expect.element(field).toHaveValue('done');
  expect(znode('n-0').query()).toBeNull();
});

test('Escape keeps the input for the next form, and Cancel discards it', async () => {
  await showTree();
  await openForm();
  await newPath.fill('/mine');
  await page.getByTestId('create-data').fill('long text');
  await userEvent.keyboard('{Escape}');
  await expect.element(dialog).not.toBeInTheDocument();
  await openForm();
  expect(newPath.element()).toHaveValue('/mine');
  expect(page.getByTestId('create-data').element()).toHaveValue('long text');
  await dialog.getByRole('button', { name: 'Cancel' }).click();
  await openForm();
  expect(page.getByTestId('create-data').element()).toHaveValue('');
});

test('the input returns if its write fails after the form was closed', async () => {
  const { client } = await showTree();
  const release = holdCreates(client);
  await openForm();
  await newPath.fill('/app');
  await page.getByTestId('create-data').fill('long text');
  await page.getByTestId('create-confirm').click();
  await dialog.getByRole('button', { name: 'Close' }).click();
  release();
  await expect.element(page.getByText('it already exists')).toBeVisible();
  await openForm();
  expect(page.getByTestId('create-data').element()).toHaveValue('long text');
});

const STORAGE_KEY = 'tabkeeper//create.1';
const readStoredInputs = () => JSON.parse(sessionStorage.getItem(STORAGE_KEY) ?? '{}').inputs;

test('a reload keeps the suggested path, since it does not keep the selection', async () => {
  await showTree();
  await znode('app').click();
  await openForm();
  await page.getByTestId('create-data').fill('a job');
  await expect.element(newPath).toHaveValue('/app/');
  await expect.poll(readStoredInputs).toMatchObject([{ path: '/app/', data: 'a job' }]);
});

test('input whose write has no reply yet is stored as possibly created, until the write fails', async () => {
  const { client } = await showTree();
  const release = holdCreates(client);
  await openForm();
  await newPath.fill('/app');
  await page.getByTestId('create-confirm').click();
  await expect.poll(readStoredInputs).toMatchObject([{ mayExist: true }]);
  release();
  await expect.poll(readStoredInputs).toMatchObject([{ mayExist: false }]);
});

test('after a reload, the form says that such input may have been created', async () => {
  const input = { path: '/app/job-', data: '', mode: 2, ttlSeconds: 60, mayExist: true };
  sessionStorage.setItem(STORAGE_KEY, JSON.stringify({ inputs: [input], isOpen: true }));
  await showTree();
  await expect.element(note).toMatchTextContent('may have been created');
});
