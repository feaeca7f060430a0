/** The delete dialog says what Undo could not restore, before it deletes anything. */

import { expect, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import DeleteDialog from '../../src/ui/panels/data/dialogs/DeleteDialog.svelte';
import { TreeState } from '../../src/ui/panels/data/state/treeState.svelte.ts';
import { Perms } from '../../src/core/wire/dataRecords.ts';
import { show } from './harness/shown.svelte.ts';
import { liveServer } from './harness/simulated.ts';

test('a deletion that would lock a user out after Undo needs a second click', async () => {
  const { client: open } = await liveServer();
  const [owner, client] = [open(), open()];
  await owner.addAuth('digest', 'al:pw');
  const acl = [
    { perms: Perms.ALL, id: { scheme: 'auth', id: '' } },
    { perms: Perms.READ, id: { scheme: 'world', id: 'anyone' } },
  ];
  await owner.create('/secret', 'x', { acl });
  const tree = new TreeState(client);
  await tree.select('/secret');
  const onclose = vi.fn<() => void>();
  show(DeleteDialog, { tree, onclose });

  const confirm = page.getByTestId('delete-confirm');
  await confirm.click();
  await expect
    .element(page.getByTestId('delete-losses'))
    .toHaveTextContent('/secret would lock out al');
  expect(await owner.exists('/secret')).not.toBeNull();
  await expect.element(confirm).toHaveTextContent('Delete anyway');
  await confirm.click();
  await expect.poll(() => onclose).toHaveBeenCalledOnce();
  expect(await owner.exists('/secret')).toBeNull();
});
