/** Which znodes are expanded when a tab first reads the tree, and how programs reach their rows. */

import { expect, onTestFinished, test } from 'vitest';
import { page } from 'vitest/browser';
import { DEMO_MARK } from '../../src/room/demo/layout.ts';
import { TreeState } from '../../src/ui/panels/data/state/treeState.svelte.ts';
import { SMALL_TREE_COUNT } from '../../src/ui/panels/data/tree/newZnodes.ts';
import TreeList from '../../src/ui/views/znodes/TreeList.svelte';
import { show } from './harness/shown.svelte.ts';
import { liveServer } from './harness/simulated.ts';

test.each([
  ['a small tree opens expanded', 'mine', 0, ['/', '/demo', '/shop', '/shop/config']],
  ['the demo stays collapsed', DEMO_MARK, 0, ['/', '/shop', '/shop/config']],
  ['a large tree opens collapsed', 'mine', SMALL_TREE_COUNT, ['/']],
])('%s', async (_name, demo, extraCount, expanded) => {
  const client = (await liveServer()).client();
  await client.create('/demo', demo);
  const extras = Array.from({ length: extraCount }, (_, index) => `/shop/${index}`);
  const paths = ['/demo/jobs', '/shop', '/shop/config', '/shop/config/limit', ...extras];
  await Promise.all(paths.map((path) => client.create(path)));
  const tree = new TreeState(client);
  onTestFinished(tree.listen());
  await expect.poll(() => tree.snapshot.tree.firstZxid).not.toBeNull();
  expect(tree.snapshot.tree.expanded.toSorted()).toEqual(expanded);
});

const row = (name: string) => page.getByRole('treeitem', { name: new RegExp(`^${name}\\b`) });

async function openWith(paths: readonly string[]) {
  const client = (await liveServer()).client();
  await Promise.all(paths.map((path) => client.create(path)));
  const tree = new TreeState(client);
  onTestFinished(tree.listen());
  const { host, change } = show(TreeList, { tree });
  host.style.cssText = 'display: flex; flex-direction: column; height: 12rem';
  await expect.poll(() => tree.snapshot.tree.firstZxid).not.toBeNull();
  return { client, tree, change };
}

test('every row of the largest tree that opens expanded is in the page', async () => {
  // ZooKeeper has three znodes of its own.
  const children = Array.from({ length: SMALL_TREE_COUNT - 5 }, (_, index) => `/a/child${index}`);
  const { tree } = await openWith(['/a', ...children, '/b']);
  expect(row('child\\d+').elements()).toHaveLength(children.length);
  await row('b').click();
  expect(tree.selectedPath).toBe('/b');
  expect(page.getByRole('treeitem').elements()).toHaveLength(tree.rows.length);
});

test.each(['with the tree', 'for a new znode', 'in an earlier session'])(
  'a row that opened by itself %s is collapsed only by the second double-click',
  async (when) => {
    const isNew = when === 'for a new znode';
    const { client, tree, change } = await openWith(isNew ? ['/a'] : ['/a', '/a/child']);
    if (isNew) await client.create('/a/child');
    if (when === 'in an earlier session') change({ tree: new TreeState(client, tree.snapshot) });
    await expect.element(row('child')).toBeVisible();
    for (const expanded of ['true', 'false', 'true', 'false']) {
      await row('a').dblClick();
      expect(row('a').element().ariaExpanded).toBe(expanded);
    }
  },
);

test('the arrow collapses a row that opened by itself, and a double-click then expands it', async () => {
  await openWith(['/a', '/a/child']);
  await row('a').getByRole('button', { includeHidden: true }).click();
  expect(row('a').element().ariaExpanded).toBe('false');
  await row('a').dblClick();
  expect(row('a').element().ariaExpanded).toBe('true');
});
