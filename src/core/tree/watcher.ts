/** Types for watchers and the events they receive. */

import type { ACL } from '../wire/dataRecords.ts';
import type { Zxid } from '../wire/ids.ts';
import type { EventType, KeeperState } from '../wire/watchTypes.ts';

export interface ServerWatchedEvent {
  readonly type: EventType;
  readonly state: KeeperState;
  readonly path: string;
  /**
   * The transaction that caused the event; -1 if `setWatches` found that the client had missed it.
   */
  readonly zxid: Zxid;
  /**
   * The znode's ACL. Clients without READ permission must not receive the event (CVE-2024-23944).
   * Null if `setWatches` found the znode missing.
   */
  readonly acl: readonly ACL[] | null;
}

/** A receiver of events: on a server, a client's connection. Compared by identity. */
export interface ServerWatcher {
  /**
   * Called while the transaction is applied, in the order of changes, so that no reply can overtake
   * the event.
   */
  process(event: ServerWatchedEvent): void;
}
