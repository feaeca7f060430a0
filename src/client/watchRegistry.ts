/**
 * The client's watchers by path (`ZKWatchManager`): which ones an event triggers, and which watches to restore after a
 * reconnect. Paths are server paths, including the chroot.
 */

import { type Zxid, zxid } from '../core/wire/ids.ts';
import { EventType, eventTypeName, WatcherType } from '../core/wire/watchTypes.ts';

/** The event that a watcher receives. */
export interface WatchedEvent {
  readonly type: EventType;
  /** The type's name in ZooKeeper's `EventType`: `NodeCreated`, `DataWatchRemoved`, ... */
  readonly name: string;
  readonly path: string;
  /**
   * The transaction that caused the event. It is -1 for a removed watch, for a change that was missed while disconnected,
   * and from servers before ZooKeeper 3.9. Not enumerable, so that `JSON.stringify` accepts the event.
   */
  readonly zxid: Zxid;
}

export function watchedEvent(type: EventType, path: string, causedBy = zxid(-1n)): WatchedEvent {
  const event = { type, name: eventTypeName(type), path, zxid: causedBy };
  return Object.defineProperty(event, 'zxid', { enumerable: false });
}

export type Watcher = (event: WatchedEvent) => void;

export type ClientWatchKind = 'data' | 'exist' | 'child' | 'persistent' | 'persistentRecursive';

const KINDS: readonly ClientWatchKind[] = [
  'data',
  'exist',
  'child',
  'persistent',
  'persistentRecursive',
];

const KINDS_BY_TYPE: Readonly<Record<WatcherType, readonly ClientWatchKind[]>> = {
  [WatcherType.Children]: ['child'],
  [WatcherType.Data]: ['data', 'exist'],
  [WatcherType.Persistent]: ['persistent'],
  [WatcherType.PersistentRecursive]: ['persistentRecursive'],
  [WatcherType.Any]: KINDS,
};

/** The event that a watcher gets when its watch is removed. */
const REMOVALS: Readonly<Record<ClientWatchKind, EventType>> = {
  data: EventType.DataWatchRemoved,
  exist: EventType.DataWatchRemoved,
  child: EventType.ChildWatchRemoved,
  persistent: EventType.PersistentWatchRemoved,
  persistentRecursive: EventType.PersistentWatchRemoved,
};

/** The paths to watch again after a reconnect, by kind of watch. */
export type WatchBatch = Readonly<Record<ClientWatchKind, readonly string[]>>;

type Watches = Map<string, Set<Watcher>>;

export class WatchRegistry {
  readonly #watches: Readonly<Record<ClientWatchKind, Watches>> = {
    data: new Map(),
    exist: new Map(),
    child: new Map(),
    persistent: new Map(),
    persistentRecursive: new Map(),
  };

  /** Adding the same watcher to the same path again has no effect. */
  add(kind: ClientWatchKind, path: string, watcher: Watcher): void {
    const watchers = this.#watches[kind].get(path);
    if (watchers === undefined) this.#watches[kind].set(path, new Set([watcher]));
    else watchers.add(watcher);
  }

  /** Returns the distinct watchers that the event triggers, and removes their one-shot watches. */
  take(type: EventType, path: string): Set<Watcher> {
    const found = new Set<Watcher>();
    for (const kind of oneShotKinds(type)) {
      addAll(found, this.#watches[kind].get(path));
      this.#watches[kind].delete(path);
    }
    addAll(found, this.#watches.persistent.get(path));
    if (type !== EventType.NodeChildrenChanged) this.#addRecursive(found, path);
    return found;
  }

  #addRecursive(found: Set<Watcher>, path: string): void {
    const recursive = this.#watches.persistentRecursive;
    for (let at = path; recursive.size > 0; at = at.slice(0, at.lastIndexOf('/')) || '/') {
      addAll(found, recursive.get(at));
      if (at === '/') return;
    }
  }

  /** Whether this watcher is set on the path. Pass null to match any watcher. */
  has(type: WatcherType, path: string, watcher: Watcher | null): boolean {
    return KINDS_BY_TYPE[type].some((kind) => {
      const watches = this.#watches[kind];
      return watcher === null ? watches.has(path) : watches.get(path)?.has(watcher) === true;
    });
  }

  /** Whether the path has other watchers of this type. If so, the server must keep its watch. */
  hasOthers(type: WatcherType, path: string, watcher: Watcher): boolean {
    return KINDS_BY_TYPE[type].some((kind) =>
      [...(this.#watches[kind].get(path) ?? [])].some((other) => other !== watcher),
    );
  }

  /** Removes this watcher from the path, or all watchers if it is null. Returns them grouped by their removal event. */
  remove(
    type: WatcherType,
    path: string,
    watcher: Watcher | null,
  ): ReadonlyMap<EventType, ReadonlySet<Watcher>> {
    const removed = new Map<EventType, Set<Watcher>>();
    for (const kind of KINDS_BY_TYPE[type]) {
      const watchers = this.#watches[kind].get(path);
      if (watchers === undefined) continue;
      const matching =
        watcher === null ? [...watchers] : [watcher].filter((it) => watchers.has(it));
      if (matching.length === 0) continue;
      removed.set(REMOVALS[kind], new Set([...(removed.get(REMOVALS[kind]) ?? []), ...matching]));
      for (const each of matching) watchers.delete(each);
      if (watchers.size === 0) this.#watches[kind].delete(path);
    }
    return removed;
  }

  /** All watches, in batches with about `maxBytes` of paths each. */
  batches(maxBytes: number): WatchBatch[] {
    const batches: WatchBatch[] = [];
    let batch = emptyBatch();
    let bytes = 0;
    for (const kind of KINDS) {
      for (const path of this.#watches[kind].keys()) {
        if (bytes === 0) batches.push(batch);
        batch[kind].push(path);
        bytes += path.length;
        if (bytes < maxBytes) continue;
        batch = emptyBatch();
        bytes = 0;
      }
    }
    return batches;
  }
}

const emptyBatch = (): Record<ClientWatchKind, string[]> => ({
  data: [],
  exist: [],
  child: [],
  persistent: [],
  persistentRecursive: [],
});

/** The kinds of one-shot watches that an event triggers. */
function oneShotKinds(type: EventType): readonly ClientWatchKind[] {
  switch (type) {
    case EventType.NodeCreated:
    case EventType.NodeDataChanged:
      return ['data', 'exist'];
    case EventType.NodeDeleted:
      return ['data', 'exist', 'child'];
    case EventType.NodeChildrenChanged:
      return ['child'];
    default:
      return [];
  }
}

function addAll(target: Set<Watcher>, watchers: ReadonlySet<Watcher> | undefined): void {
  for (const watcher of watchers ?? []) target.add(watcher);
}
