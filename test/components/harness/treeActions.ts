/** What the Data tab's buttons do, for tests without the panel. */

import { expect } from 'vitest';
import { unwatched } from '../../../src/ui/base/scheduling/longWork.ts';
import { previewDeletion } from '../../../src/ui/panels/data/change/deletion.ts';
import type { TreeState } from '../../../src/ui/panels/data/state/treeState.svelte.ts';

export const saveSelected = ({ edits, znode }: TreeState, data: Uint8Array): Promise<boolean> =>
  edits.save(data, znode ?? expect.fail('nothing is selected'));

export const undoLast = ({ edits }: TreeState): Promise<boolean> =>
  edits.runUndo(edits.undos[0] ?? expect.fail('there is nothing to undo'));

export async function remove(tree: TreeState, root: string, work = unwatched): Promise<void> {
  const preview = await previewDeletion(tree.client, root, unwatched);
  await tree.edits.remove({ kind: 'delete', root, written: [] }, preview, work);
}
