/** Chooses the new znodes that the tree reveals without being asked. */

import type { ZooKeeper } from '../../../../client/zooKeeper.ts';
import { PROC_ZOOKEEPER } from '../../../../core/tree/paths.ts';
import { AUDIENCE_PATH, DEMO_PATH } from '../../../../events/recording/index.ts';
import { DEMO_MARK } from '../../../../room/demo/layout.ts';
import { isNoAuth } from '../../../views/znodes/problemText.ts';
import type { Preview } from './previews.ts';

/**
 * In a larger tree a program is probably writing, and revealing each new znode would keep the rows
 * moving.
 */
export const SMALL_TREE_COUNT = 60;

/** Counts the collapsed znodes too. The server answers for the root without a scan. */
export async function isSmallTree(client: ZooKeeper): Promise<boolean> {
  try {
    return (await client.getAllChildrenNumber('/')) <= SMALL_TREE_COUNT;
  } catch (error) {
    if (isNoAuth(error)) return false;
    throw error;
  }
}

/**
 * Whether this znode belongs to ZooKeeper, the polls or the demo, and not to the user. A user can
 * create `/demo` too, so the demo's znode is recognized by its data.
 */
export const isBookkeeping = (path: string, preview: Preview | undefined): boolean =>
  path === PROC_ZOOKEEPER ||
  path === AUDIENCE_PATH ||
  (path === DEMO_PATH && (preview?.text ?? DEMO_MARK) === DEMO_MARK);
