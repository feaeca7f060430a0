/** Which znodes are expanded when a tab first reads the tree. */

import { expect, onTestFinished, test } from 'vitest';
import { DEMO_MARK } from '../../src/room/demo/layout.ts';
import { TreeState } from '../../src/ui/panels/data/state/treeState.svelte.ts';
import { SMALL_TREE_COUNT } from '../../src/ui/panels/data/tree/newZnodes.ts';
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
