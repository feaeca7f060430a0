/**
 * Stores the names of a few top-level znodes. The front page shows them, so that users can
 * recognize a room before they delete it.
 */

import type { Watcher, ZooKeeper } from '../../../client/zooKeeper.ts';
import { excerpt } from '../../../core/base/userText.ts';
import { PROC_ZOOKEEPER } from '../../../core/tree/paths.ts';
import { ErrorCode, hasCode } from '../../../core/wire/errorCodes.ts';
import { EventType } from '../../../core/wire/watchTypes.ts';
import { AUDIENCE_PATH, DEMO_PATH } from '../../../events/recording/index.ts';
import { type RoomSummary, updateSummary } from '../../../platform/browser/disk/storedRooms.ts';
import type { TabServer } from '../../../platform/browser/tabServer.ts';
import { WatchFollower } from '../../../room/audience/nodeFollower.ts';
import { ifStorageWorks, outdatedSummaryMark } from '../../base/rooms/linkCopies.ts';

const PATH_COUNT = 3;
/** A program may create thousands of top-level znodes, and each read lists them all. */
const READ_INTERVAL_MS = 2_000;

/** Many rooms have these znodes, so the summary lists them last. */
const isCommon = (path: string): boolean => path === DEMO_PATH || path === AUDIENCE_PATH;

interface Reading {
  readonly summary: RoomSummary;
  /** True unless there is a sign that the top-level znodes have changed since this reading. */
  isCurrent(): boolean;
}

/** Returns a function that stops updating the summary. */
export function keepSummaryStored(server: TabServer): () => void {
  const mark = outdatedSummaryMark(server.room);
  let client: ZooKeeper | null = null;
  let follower: WatchFollower<Reading> | null = null;
  /** Counts the signs that the top level may have changed. */
  let changeCount = 0;
  let lastZxid = server.status().zxid;
  let wasEmpty = false;
  let hasHurried = false;

  const markOutdated = (): void => {
    changeCount += 1;
    mark.write('true');
  };
  const read = async (pageClient: ZooKeeper, watch: Watcher): Promise<Reading> => {
    let hasFired = false;
    const summary = await readTopLevel(pageClient, (event) => {
      if (event.type === EventType.None) return;
      hasFired = true;
      markOutdated();
      if (!wasEmpty || hasHurried) return watch(event);
      // When the room gets its first znode, read again at once instead of waiting for the interval.
      hasHurried = true;
      follow(pageClient);
    });
    const seenCount = changeCount;
    wasEmpty = summary.topLevel?.count === 0;
    // A read-only server has no leader, so its list may be incomplete: another disk of this browser
    // may have more znodes.
    const isExact = !pageClient.readOnly;
    return { summary, isCurrent: () => isExact && !hasFired && changeCount === seenCount };
  };
  const store = async ({ summary, isCurrent }: Reading): Promise<void> => {
    await updateSummary(server.room, summary);
    if (isCurrent()) mark.write(null);
  };
  const follow = (pageClient: ZooKeeper): void => {
    follower?.stop();
    follower = new WatchFollower(
      (watch) => read(pageClient, watch),
      server.clients.clientWorld.clock,
      READ_INTERVAL_MS,
      (reading) => void ifStorageWorks(() => store(reading)),
    );
  };
  const update = (): void => {
    const [{ pageClient }, { zxid }] = [server.clients, server.status()];
    // Mark the summary as outdated if the server gets writes while the client is disconnected,
    // because no watch reports them.
    if (pageClient !== client || (zxid !== lastZxid && pageClient.state !== 'connected'))
      markOutdated();
    if (pageClient !== client) follow((client = pageClient));
    lastZxid = zxid;
  };
  update();
  const stopListening = server.onChange(update);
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
