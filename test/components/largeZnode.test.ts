/** Sorting a znode's children can take a while. Changes in that time are not lost. */

import { expect, onTestFinished, test } from 'vitest';
import { Op } from '../../src/client/zooKeeper.ts';
import { TreeState } from '../../src/ui/panels/data/state/treeState.svelte.ts';
import { liveServer } from './harness/simulated.ts';

const MANY = Array.from({ length: 300_000 }, (_, at) => `n-${(at * 104_729) % 300_000}`);

/**
 * Shows a tree whose client reads all of these children of `/large`. `meanwhile` runs during the
 * read.
 */
async function largeNode(meanwhile: (server: Awaited<ReturnType<typeof liveServer>>) => void) {
  const server = await liveServer();
  const client = server.client();
  await client.create('/large');
  await client.create('/large/old');
  const read = client.getChildren.bind(client);
  client.getChildren = async (path, watch) => {
    const answer = await read(path, watch);
    if (path !== '/large') return answer;
    meanwhile(server);
    return { ...answer, children: [...MANY, ...answer.children] };
  };
  // On its first load, a tree would expand this small server's znodes by itself, and so read `/large` twice.
  const { snapshot } = new TreeState(client);
  const tree = new TreeState(client, {
    ...snapshot,
    tree: { ...snapshot.tree, firstZxid: client.lastZxid },
  });
  onTestFinished(tree.listen());
  await expect.poll(() => tree.rows.indexOf('/large')).toBe(1);
  return tree;
}

test('the list includes children that are created or deleted while it is being sorted', async () => {
  const tree = await largeNode((server) => {
    void server.client().multi([Op.create('/large/new', ''), Op.delete('/large/old')]);
  });
  await tree.toggle('/large');
  await expect.poll(() => tree.rows.indexOf('/large/new')).toBeGreaterThan(0);
  expect(tree.rows.indexOf('/large/old')).toBe(-1);
  expect(tree.rows.at(1)?.childCount).toBe(MANY.length + 1);
  const shown = tree.rows.slice(2, 2 + MANY.length + 1).map(({ name }) => name);
  expect(shown).toEqual([...MANY, 'new'].sort());
});

test('a znode deleted while its children are being sorted loses them, even if it is created again', async () => {
  let again: Promise<unknown> = Promise.resolve();
  const tree = await largeNode((server) => {
    const [gone, made] = [[Op.delete('/large/old'), Op.delete('/large')], [Op.create('/large')]];
    again = server.client().multi([...gone, ...made]);
  });
  await tree.toggle('/large');
  await again;
  await expect.poll(() => tree.rows.at(1)?.childCount).toBeNull();
  expect(tree.rows.at(1)).toMatchObject({ path: '/large', expanded: false });
});
