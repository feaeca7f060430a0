/** Undoes the user's last save or deletion. Also works in a later session. */

import type { ZooKeeper } from '../../client/zooKeeper.ts';
import type { Stat } from '../../core/wire/dataRecords.ts';
import type { LongWork } from '../scheduling/longWork.ts';
import { isBadVersion, isNoNode } from '../znodes/problemText.ts';
import { restoreSubtree } from './carryOut.ts';
import type { Subtree } from './subtreeFile.ts';

export interface Undo {
  /** A sentence about the action that can be undone. */
  readonly did: string;
  /** Whether it can never work again. A missing right or parent does not count, since the user can mend those. */
  readonly isOutdated: (client: ZooKeeper) => Promise<boolean>;
  /** Undoes it. Can be called again after an error other than {@link OutdatedUndo}. */
  readonly run: (client: ZooKeeper, work: LongWork) => Promise<void>;
}

/** Somebody has changed the node since, so the action can no longer be undone. */
export class OutdatedUndo extends Error {}

/** @param saved the node's stat after the save */
export function undoOfSave(path: string, before: Uint8Array | null, saved: Stat): Undo {
  return {
    did: `Saved ${path}.`,
    isOutdated: async (client) => (await client.exists(path))?.mzxid !== saved.mzxid,
    run: async (client) => {
      // A node that was deleted and made again may have reached the same version.
      if ((await client.exists(path))?.czxid !== saved.czxid) throw outdated(path, 'deleted');
      await client.setData(path, before, saved.version).catch((error: unknown) => {
        if (!isBadVersion(error) && !isNoNode(error)) throw error;
        throw outdated(path, isNoNode(error) ? 'deleted' : 'changed', { cause: error });
      });
    },
  };
}

const outdated = (path: string, since: string, options?: ErrorOptions): OutdatedUndo =>
  new OutdatedUndo(
    `Somebody has ${since} ${path} since: what you saved cannot be undone.`,
    options,
  );

/** Null if all nodes were ephemeral, since these cannot be restored. */
export const undoOfDeletion = (subtree: Subtree, did = deletionText(subtree)): Undo | null =>
  subtree.nodes.every(({ ephemeral }) => ephemeral)
    ? null
    : {
        did,
        isOutdated: () => Promise.resolve(false),
        run: (client, work) => restoreSubtree(client, subtree, work),
      };

const deletionText = ({ root, nodes }: Subtree): string =>
  `Deleted ${root}${nodes.length > 1 ? ` and ${nodes.length - 1} below it` : ''}.`;
