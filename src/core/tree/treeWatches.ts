/**
 * The tree's data and child watch tables, and the rules for which change triggers which
 * (`DataTree`). The tree reports its changes here; this class never modifies the tree.
 */

import type { ACL } from '../wire/dataRecords.ts';
import { type Zxid, zxid } from '../wire/ids.ts';
import { AddWatchMode, EventType, KeeperState, WatcherType } from '../wire/watchTypes.ts';
import type { DataNode } from './dataNode.ts';
import { ANY_MODE, WatchManager, type WatchesSummary, WatcherMode } from './watchManager.ts';
import type { ServerWatchedEvent, ServerWatcher } from './watcher.ts';

/** The watches a client had on another server: the body of `setWatches` and `setWatches2`. */
export interface WatchesToSet {
  /** The newest zxid the client has seen; it missed all later changes. */
  readonly relativeZxid: Zxid;
  readonly dataWatches: readonly string[];
  readonly existWatches: readonly string[];
  readonly childWatches: readonly string[];
  readonly persistentWatches?: readonly string[];
  readonly persistentRecursiveWatches?: readonly string[];
}

/** The znode an event is about, with the ACL that determines who may receive the event. */
interface ChangedNode {
  readonly path: string;
  readonly acl: readonly ACL[];
}

interface WatchedTree {
  getNode(path: string): DataNode | null;
  aclOf(node: DataNode): readonly ACL[];
}

/** Events fired by `setWatches` are not tied to a transaction. */
const NO_ZXID = zxid(-1n);

/** The modes that `checkWatches` and `removeWatches` match for each watcher type. */
const MODES: Readonly<Record<WatcherType, number>> = {
  [WatcherType.Children]: WatcherMode.STANDARD,
  [WatcherType.Data]: WatcherMode.STANDARD,
  [WatcherType.Persistent]: WatcherMode.PERSISTENT,
  [WatcherType.PersistentRecursive]: WatcherMode.PERSISTENT_RECURSIVE,
  [WatcherType.Any]: ANY_MODE,
};

export class TreeWatches {
  readonly #dataWatches = new WatchManager();
  readonly #childWatches = new WatchManager();

  get isEmpty(): boolean {
    return this.#dataWatches.isEmpty && this.#childWatches.isEmpty;
  }

  get count(): number {
    return this.#dataWatches.size + this.#childWatches.size;
  }

  /** The table that `wchs`, `wchc` and `wchp` show. ZooKeeper shows only data watches. */
  get dataWatches(): Pick<WatchManager, 'byPath' | 'byWatcher'> {
    return this.#dataWatches;
  }

  summary(): WatchesSummary {
    return this.#dataWatches.summary();
  }

  addDataWatch(path: string, watcher: ServerWatcher): void {
    this.#dataWatches.addWatch(path, watcher);
  }

  addChildWatch(path: string, watcher: ServerWatcher): void {
    this.#childWatches.addWatch(path, watcher);
  }

  /** Adds a watch that stays until it is removed. */
  addWatch(path: string, watcher: ServerWatcher, mode: AddWatchMode): void {
    const watcherMode =
      mode === AddWatchMode.PERSISTENT ? WatcherMode.PERSISTENT : WatcherMode.PERSISTENT_RECURSIVE;
    this.#dataWatches.addWatch(path, watcher, watcherMode);
    // A recursive watch gets the events of the children themselves instead of NodeChildrenChanged.
    if (mode === AddWatchMode.PERSISTENT) this.#childWatches.addWatch(path, watcher, watcherMode);
  }

  nodeCreated(node: ChangedNode, parent: ChangedNode, causedBy: Zxid): void {
    this.#dataWatches.triggerWatch(eventOf(EventType.NodeCreated, node, causedBy));
    this.#childWatches.triggerWatch(eventOf(EventType.NodeChildrenChanged, parent, causedBy));
  }

  nodeDataChanged(node: ChangedNode, causedBy: Zxid): void {
    this.#dataWatches.triggerWatch(eventOf(EventType.NodeDataChanged, node, causedBy));
  }

  /** A client with both a data and a child watch on the znode receives one event. */
  nodeDeleted(node: ChangedNode, parent: ChangedNode, causedBy: Zxid): void {
    const deleted = eventOf(EventType.NodeDeleted, node, causedBy);
    const notified = this.#dataWatches.triggerWatch(deleted);
    this.#childWatches.triggerWatch(deleted, notified);
    this.#childWatches.triggerWatch(eventOf(EventType.NodeChildrenChanged, parent, causedBy));
  }

  /**
   * Restores a reconnected client's watches. A watch whose change was missed since `relativeZxid`
   * fires immediately instead, with the znode's current ACL, so that only a client that may read
   * the znode is notified. A missing znode has no ACL to check. Persistent watches are restored without firing.
   */
  setWatches(watches: WatchesToSet, watcher: ServerWatcher, tree: WatchedTree): void {
    const notify = (type: EventType, path: string, node: DataNode | null): void =>
      watcher.process(eventOf(type, { path, acl: node && tree.aclOf(node) }, NO_ZXID));
    for (const path of watches.dataWatches) {
      const node = tree.getNode(path);
      if (node === null) notify(EventType.NodeDeleted, path, node);
      else if (node.mzxid > watches.relativeZxid) notify(EventType.NodeDataChanged, path, node);
      else this.addDataWatch(path, watcher);
    }
    for (const path of watches.existWatches) {
      const node = tree.getNode(path);
      if (node !== null) notify(EventType.NodeCreated, path, node);
      else this.addDataWatch(path, watcher);
    }
    for (const path of watches.childWatches) {
      const node = tree.getNode(path);
      if (node === null) notify(EventType.NodeDeleted, path, node);
      else if (node.pzxid > watches.relativeZxid) notify(EventType.NodeChildrenChanged, path, node);
      else this.addChildWatch(path, watcher);
    }
    for (const path of watches.persistentWatches ?? [])
      this.addWatch(path, watcher, AddWatchMode.PERSISTENT);
    for (const path of watches.persistentRecursiveWatches ?? [])
      this.addWatch(path, watcher, AddWatchMode.PERSISTENT_RECURSIVE);
  }

  /** Whether the watcher has a watch of this type on `path`. */
  containsWatcher(path: string, type: WatcherType, watcher: ServerWatcher): boolean {
    return this.#tablesOf(type).some((table) => table.containsWatcher(path, watcher, MODES[type]));
  }

  /** Removes the watcher's watches of this type on `path`; returns false if there were none. */
  removeWatch(path: string, type: WatcherType, watcher: ServerWatcher): boolean {
    // `filter`, because `some` would stop at the first table that had a watch.
    return (
      this.#tablesOf(type).filter((table) => table.removeWatch(path, watcher, MODES[type])).length >
      0
    );
  }

  /** Removes all watches of a closed connection. */
  removeWatcher(watcher: ServerWatcher): void {
    this.#dataWatches.removeWatcher(watcher);
    this.#childWatches.removeWatcher(watcher);
  }

  #tablesOf(type: WatcherType): readonly WatchManager[] {
    switch (type) {
      case WatcherType.Children:
        return [this.#childWatches];
      case WatcherType.Data:
      case WatcherType.PersistentRecursive:
        return [this.#dataWatches];
      case WatcherType.Persistent:
      case WatcherType.Any:
        return [this.#childWatches, this.#dataWatches];
    }
  }
}

const eventOf = (
  type: EventType,
  { path, acl }: Pick<ServerWatchedEvent, 'path' | 'acl'>,
  causedBy: Zxid,
): ServerWatchedEvent => ({
  type,
  state: KeeperState.SyncConnected,
  path,
  zxid: causedBy,
  acl,
});
