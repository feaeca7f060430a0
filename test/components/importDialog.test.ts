/**
 * The import dialog does exactly what its preview shows, and reports invalid znodes before it
 * changes anything.
 */

import { expect, test, vi } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { Op } from '../../src/client/zooKeeper.ts';
import { generateDigest } from '../../src/core/tree/passwordDigest.ts';
import ImportDialog from '../../src/ui/panels/data/dialogs/ImportDialog.svelte';
import { TreeState } from '../../src/ui/panels/data/state/treeState.svelte.ts';
import { CreateMode } from '../../src/core/wire/createModes.ts';
import { show } from './harness/shown.svelte.ts';
import { liveServer } from './harness/simulated.ts';

const onclose = vi.fn<() => void>();
const plan = page.getByTestId('import-plan');
const apply = page.getByTestId('import-apply');
const problem = page.getByTestId('import-problem');

async function showImport() {
  const { client: open } = await liveServer();
  const client = open();
  await client.create('/app', 'data');
  onclose.mockClear();
  show(ImportDialog, { tree: new TreeState(client), onclose });
  return client;
}

const choose = (name: string, text: string | Uint8Array<ArrayBuffer>): Promise<void> =>
  userEvent.upload(page.getByTestId('import-file'), new File([text], name));

test('an import creates the missing ancestors of the target', async () => {
  const client = await showImport();
  await choose('zkui.txt', '/hosts=url=http://host\r\n');
  await page.getByTestId('import-target').fill('/new/place');
  await page.getByTestId('import-preview').click();
  await expect
    .element(plan)
    .toMatchTextContent(
      /To create: 4.*create \/new create \/new\/place create \/new\/place\/hosts create \/new\/place\/hosts\/url/,
    );
  await apply.click();
  await expect.poll(() => onclose).toHaveBeenCalledOnce();
  const { data } = await client.getData('/new/place/hosts/url');
  expect(new TextDecoder().decode(data ?? undefined)).toBe('http://host');
});

test('an import names a znode that no server accepts, and writes nothing', async () => {
  const client = await showImport();
  await choose('zkui.txt', `/app=small=x\n/app=large=${'x'.repeat(1_100_000)}\n`);
  await page.getByTestId('import-preview').click();
  await expect
    .element(page.getByTestId('import-blockers'))
    .toMatchTextContent(/\/app\/large is too large/);
  await expect.element(apply).toBeDisabled();
  expect((await client.getChildren('/app')).children).toEqual([]);
});

test('a user can choose the same file again, and an import names an unsupported encoding', async () => {
  await showImport();
  await choose(
    'app.txt',
    Uint8Array.from('/app=city=Z\xfcrich', (each) => each.charCodeAt(0)),
  );
  await expect.element(problem).toMatchTextContent('Save it as UTF-8');
  const field = page.getByTestId('import-file').element() as HTMLInputElement;
  expect(field.files).toHaveLength(0);
  await choose('app.txt', '/app=city=Zürich');
  await expect.element(problem).not.toBeInTheDocument();
  await expect.element(page.getByTestId('import-chosen')).toMatchTextContent('app.txt');
  expect(field.files).toHaveLength(0);
});

test('an import refuses to write below an ephemeral znode or among ZooKeeper’s own znodes', async () => {
  const client = await showImport();
  await client.create('/ephemeral', '', { mode: CreateMode.EPHEMERAL });
  await choose('zkui.txt', '/a=b=c');
  for (const [target, why] of [
    ['/ephemeral/x', 'its parent is ephemeral'],
    ['/zookeeper/x', '/zookeeper is reserved'],
    ['app', 'Cannot import to “app”'],
  ] as const) {
    await page.getByTestId('import-target').fill(target);
    await page.getByTestId('import-preview').click();
    await expect.element(page.getByRole('alert')).toMatchTextContent(why);
  }
});

test('an import that merges keeps the znodes that are not in the file, and needs a new preview after each change', async () => {
  const client = await showImport();
  await client.create('/app/extra', 'new');
  await choose('zkui.txt', '/app=added=from the file\n');
  await page.getByTestId('import-preview').click();
  await expect.element(plan).toMatchTextContent('To create: 1');
  await page.getByTestId('import-target').fill('/app/extra');
  await expect.element(plan).not.toBeInTheDocument();
  await page.getByTestId('import-target').fill('/');
  await page.getByTestId('import-preview').click();
  await apply.click();
  await expect.poll(() => onclose).toHaveBeenCalledOnce();
  expect((await client.getChildren('/app')).children.toSorted()).toEqual(['added', 'extra']);
});

test('an import that replaces deletes no znode that was added after its preview', async () => {
  const client = await showImport();
  await choose('zkui.txt', '/other=a=b');
  await page.getByTestId('import-replace').click();
  await page.getByTestId('import-preview').click();
  await expect.element(plan).toMatchTextContent('delete /app');
  await client.create('/app/new');
  await apply.click();
  await expect.element(problem).toMatchTextContent('Znodes have been added under /app.');
  await expect.element(plan).toMatchTextContent('delete /app/new');
  expect(await client.exists('/app/new')).not.toBeNull();
});

const APP_EXPORT = JSON.stringify({
  format: 'tabkeeper-subtree-1',
  root: '/app',
  nodes: [{ path: '/', text: 'from the file', acl: ['world:anyone:cdrwa'] }],
});

test('an export is imported to its own path, unless the user has typed another', async () => {
  await showImport();
  const target = page.getByTestId('import-target');
  await choose('app.json', APP_EXPORT);
  await expect.element(page.getByTestId('import-chosen')).toBeVisible();
  expect(target.element()).toHaveValue('/app');
  await target.fill('/copy');
  await choose('again.json', APP_EXPORT);
  await expect.element(page.getByTestId('import-chosen')).toMatchTextContent('again.json');
  expect(target.element()).toHaveValue('/copy');
});

test('a value that changes after the preview leads to a new preview', async () => {
  const client = await showImport();
  await choose('app.json', APP_EXPORT);
  await page.getByTestId('import-preview').click();
  await expect.element(plan).toMatchTextContent('set /app');
  await client.setData('/app', 'newer');
  await apply.click();
  await expect.element(apply).toMatchTextContent('Import anyway');
  await expect.element(problem).toMatchTextContent('The data of /app has changed to “newer”.');
  expect((await client.exists('/app'))?.version).toBe(1);
  await apply.click();
  await expect.poll(() => onclose).toHaveBeenCalledOnce();
  expect((await client.exists('/app'))?.version).toBe(2);
});

const exportOf = (acls: Readonly<Record<string, string>>): string =>
  JSON.stringify({
    format: 'tabkeeper-subtree-1',
    root: '/new',
    nodes: Object.entries(acls).map(([path, acl]) => ({ path, text: '', acl: [acl] })),
  });
const [OPEN, READ_ONLY] = ['world:anyone:cdrwa', 'world:anyone:r'];

test('a read-only parent is refused with the two ways out, and is imported without ACLs', async () => {
  const client = await showImport();
  await choose('new.json', exportOf({ '/': READ_ONLY, '/child': READ_ONLY }));
  await page.getByTestId('import-preview').click();
  await expect
    .element(page.getByTestId('import-advice'))
    .toMatchTextContent(/Sign in .* import twice.* anyone can change/);
  await expect.element(apply).toBeDisabled();
  await page.getByTestId('import-acls').click();
  await page.getByTestId('import-preview').click();
  await apply.click();
  await expect.poll(() => client.exists('/new/child')).not.toBeNull();
});

test('the import of a protected parent is not advised to go without ACLs', async () => {
  await showImport();
  const bob = `digest:${generateDigest('bob:pw')}:cdrwa`;
  await choose('new.json', exportOf({ '/': READ_ONLY, '/child': bob }));
  await page.getByTestId('import-preview').click();
  const advice = page.getByTestId('import-advice');
  await expect.element(advice).toMatchTextContent('Sign in');
  expect(advice.element().textContent).not.toContain('without');
});

test('the preview names skipped znodes, slow placeholders, and what Undo could not take back', async () => {
  await showImport();
  const acls = { '/': OPEN, '/answers': 'digest:al:x:r', '/j-0000099000': 'world:anyone:w' };
  await choose('new.json', exportOf(acls));
  await page.getByTestId('import-preview').click();
  await expect.element(page.getByTestId('import-skipped')).toMatchTextContent('/new/answers');
  await expect.element(plan).toMatchTextContent('Placeholders for them: 99,000');
  await expect.element(page.getByTestId('several-requests')).toBeInTheDocument();
  await expect.element(page.getByTestId('import-delay')).toMatchTextContent('can take 1 min');
  await expect.element(page.getByTestId('import-losses')).toMatchTextContent('/new/j-0000099000');
  await expect.element(apply).toBeEnabled();
});

test('an import that would expose data is refused, and the preview says once what to do', async () => {
  const client = await showImport();
  const paths = Array.from({ length: 40 }, (_, index) => `/key-${index}`);
  await client.multi(['', ...paths].map((path) => Op.create(`/new${path}`, 'old')));
  const bob = `digest:${generateDigest('bob:pw')}:cdrwa`;
  const acls = Object.fromEntries(paths.map((path) => [path, bob]));
  await choose('new.json', exportOf({ '/': OPEN, ...acls }));
  await page.getByTestId('import-preview').click();
  await expect
    .element(page.getByTestId('import-blockers'))
    .toMatchTextContent(/\/new\/key-0 would show protected data to world:anyone.* 30 more/);
  await expect
    .element(page.getByTestId('import-exposures'))
    .toMatchTextContent(/Sign in .* or delete them first/);
  await expect.element(apply).toBeDisabled();
});

test.each([
  ['can be imported', OPEN],
  ['is refused', READ_ONLY],
])('the focus stays on the button after the preview of a file that %s', async (_, acl) => {
  const client = await showImport();
  await choose('new.json', exportOf({ '/': acl, '/child': acl }));
  const preview = page.getByTestId('import-preview');
  await expect.element(preview).toBeEnabled();
  const whoAmI = client.whoAmI.bind(client);
  // A browser takes the focus from a disabled button when it next renders.
  client.whoAmI = async () => {
    for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
    return whoAmI();
  };
  preview.element().focus();
  await userEvent.keyboard('{Enter}');
  await expect.element(plan).toBeInTheDocument();
  expect(apply.element()).toHaveFocus();
});
