/** Plans imports without a server. */

import { OPEN_ACL_UNSAFE } from '../../../../../src/core/wire/dataRecords.ts';
import { unwatched } from '../../../../../src/ui/base/scheduling/longWork.ts';
import {
  type ImportOptions,
  type ImportPlan,
  placeFile,
  planImport,
} from '../../../../../src/ui/panels/data/importing/importPlan.ts';
import type { Content, Found } from '../../../../../src/ui/panels/data/subtree/readZnodes.ts';
import {
  absolutePath,
  type Subtree,
} from '../../../../../src/ui/panels/data/subtree/subtreeFile.ts';

const ROOT = { data: null, acl: OPEN_ACL_UNSAFE, ephemeral: false };

const foundOf = ({ data, acl, ephemeral }: Content): Found => ({
  value: { data, stat: { version: 0 } },
  access: { acl, ephemeral, aversion: 0, childCount: 0, nextNumber: 0 },
});

/** Plans an import on a tree that has the root, `there` and nothing else. */
export async function planOffline(
  file: Subtree,
  target: string,
  there: Subtree | null,
  mode: ImportOptions['mode'],
): Promise<ImportPlan> {
  const znodes = new Map([['/', foundOf(ROOT)]]);
  if (there !== null)
    for (const znode of there.znodes)
      znodes.set(absolutePath(there.root, znode.path), foundOf(znode));
  const options = { target, mode, hasAcls: true };
  return planImport(
    await placeFile(file, target, unwatched),
    znodes,
    { ids: [], mayDelete: true },
    options,
    unwatched,
  );
}
