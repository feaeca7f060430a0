/** Stores the room's first top-level znodes, so that the front page can say which room a user is about to delete. */

import type { Watcher, ZooKeeper } from '../../../client/zooKeeper.ts';
import { excerpt } from '../../../core/base/userText.ts';
import { PROC_ZOOKEEPER } from '../../../core/tree/paths.ts';
import { ErrorCode, hasCode } from '../../../core/wire/errorCodes.ts';
import { AUDIENCE_PATH, DEMO_PATH } from '../../../events/recording/index.ts';
import { type RoomSummary, updateSummary } from '../../../platform/browser/disk/storedRooms.ts';
import type { TabServer } from '../../../platform/browser/tabServer.ts';
import { WatchFollower } from '../../../room/audience/nodeFollower.ts';
import { ifStorageWorks } from '../../base/rooms/linkCopies.ts';

const PATH_COUNT = 3;
/** A program may create thousands of top-level znodes, and each read lists them all. */
const READ_INTERVAL_MS = 2_000;

/** Many rooms have these, so they are named last. */
const isCommon = (path: string): boolean => path === DEMO_PATH || path === AUDIENCE_PATH;

/** Returns a function that stops it. */
export function keepSummaryStored(server: TabServer): () => void {
  let client: ZooKeeper | null = null;
  let follower: WatchFollower<RoomSummary> | null = null;
  const follow = (): void => {
    const { pageClient, clientWorld } = server.clients;
    if (pageClient === client) return;
    client = pageClient;
    follower?.stop();
    follower = new WatchFollower(
      (watch) => readTopLevel(pageClient, watch),
      clientWorld.clock,
      READ_INTERVAL_MS,
      (summary) => void ifStorageWorks(() => updateSummary(server.room, summary)),
    );
  };
  follow();
  const stopListening = server.onChange(follow);
  return () => {
    stopListening();
    follower?.stop();
  };
}

async function readTopLevel(client: ZooKeeper, watch: Watcher): Promise<RoomSummary> {
  try {
    const { children } = await client.getChildren('/', watch);
    const paths = children
      .map((name) => `/${name}`)
      .filter((path) => path !== PROC_ZOOKEEPER)
      .sort();
    const named = [...paths.filter((path) => !isCommon(path)), ...paths.filter(isCommon)];
    return { topLevel: { paths: named.slice(0, PATH_COUNT).map(excerpt), count: paths.length } };
  } catch (error) {
    if (hasCode(error, ErrorCode.NoAuth)) return { topLevel: undefined };
    throw error;
  }
}
