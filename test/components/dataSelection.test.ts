/** A selection in the data panel answers at once, even if the server does not. */

import { expect, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import type { ZooKeeper } from '../../src/client/zooKeeper.ts';
import { ErrorCode, KeeperError } from '../../src/core/wire/errorCodes.ts';
import { TreeState } from '../../src/ui/panels/data/state/treeState.svelte.ts';
import { field, path, showTree, znode } from './harness/shownTree.ts';
import { liveServer } from './harness/simulated.ts';
import { saveSelected } from './harness/treeActions.ts';

function holdReads(client: ZooKeeper): () => void {
  const read = client.getData.bind(client);
  let answer = (): void => undefined;
  const answered = new Promise<void>((resolve) => (answer = resolve));
  client.getData = (wanted, watch) => answered.then(() => read(wanted, watch));
  return answer;
}

test('until the server answers, the editor has the last known value, read-only, or says why it has none', async () => {
  const { client, writer, change } = await showTree();
  await writer.create('/big', 'x'.repeat(10_240));
  await expect.element(znode('big')).toMatchTextContent('10.0 KiB');
  await expect.element(znode('app')).toMatchTextContent('data');
  const answer = holdReads(client);
  await writer.setData('/app', 'newer');

  await znode('big').click();
  await expect.element(page.getByTestId('no-value')).toMatchTextContent('Waiting for the server');
  change({ isServing: false });
  await expect.element(page.getByTestId('no-value')).toMatchTextContent('not serving clients');
  await znode('app').click();
  await expect.element(field).toHaveValue('data');
  await expect.element(path).toMatchTextContent('/app');
  await expect.element(field).toHaveAttribute('readonly');
  await expect.element(page.getByText('Last known value')).toBeVisible();

  answer();
  await expect.element(field).toHaveValue('newer');
  await expect.element(field).not.toHaveAttribute('readonly');
});

test('a read that ends late leaves the error of a write', async () => {
  const client = (await liveServer()).client();
  const tree = new TreeState(client);
  await tree.select('/');
  const answer = holdReads(client);
  const selecting = tree.select('/');
  vi.spyOn(client, 'setData').mockRejectedValue(new KeeperError(ErrorCode.ConnectionLoss, '/'));
  await saveSelected(tree, new Uint8Array(1));
  answer();
  await selecting;
  expect(tree.problems.shown).toContain('may or may not have been applied');
});
