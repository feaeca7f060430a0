/** Watch constants: event types, client states, watcher types and watch modes. */

/** `Watcher.Event.EventType`. */
export const EventType = {
  None: -1,
  NodeCreated: 1,
  NodeDeleted: 2,
  NodeDataChanged: 3,
  NodeChildrenChanged: 4,
  DataWatchRemoved: 5,
  ChildWatchRemoved: 6,
  PersistentWatchRemoved: 7,
} as const;
export type EventType = (typeof EventType)[keyof typeof EventType];

/** `Watcher.Event.KeeperState`. */
export const KeeperState = {
  Disconnected: 0,
  SyncConnected: 3,
  AuthFailed: 4,
  ConnectedReadOnly: 5,
  SaslAuthenticated: 6,
  Expired: -112,
  Closed: 7,
} as const;
export type KeeperState = (typeof KeeperState)[keyof typeof KeeperState];

/** `Watcher.WatcherType`: the kinds of watches that `removeWatches` and `checkWatches` can name. */
export const WatcherType = {
  Children: 1,
  Data: 2,
  Any: 3,
  Persistent: 4,
  PersistentRecursive: 5,
} as const;
export type WatcherType = (typeof WatcherType)[keyof typeof WatcherType];

/** `AddWatchMode`. */
export const AddWatchMode = { PERSISTENT: 0, PERSISTENT_RECURSIVE: 1 } as const;
export type AddWatchMode = (typeof AddWatchMode)[keyof typeof AddWatchMode];

const eventTypes = new Map<number, EventType>(Object.values(EventType).map((type) => [type, type]));
const eventNames = new Map<number, string>(
  Object.entries(EventType).map(([name, type]) => [type, name]),
);

/** The event type for a number; null if it is unknown. */
export const eventTypeFromInt = (value: number): EventType | null => eventTypes.get(value) ?? null;
/** The name as ZooKeeper prints it, such as `NodeCreated`. */
export const eventTypeName = (type: number): string => eventNames.get(type) ?? `event ${type}`;
