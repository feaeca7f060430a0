/**
 * The public type of a server's status. The package ships the declarations of everything that a public type's file
 * imports, so this file must not import the server's code.
 */

import type { ServerState } from '../core/wire/serverStates.ts';

/** The current status of a server. */
export interface ServerStatus {
  readonly server: number;
  /** Alias of `server`, as ZooKeeper and `tabkeeper/playwright` name it. */
  readonly sid: number;
  readonly running: boolean;
  readonly state: ServerState;
  /** Null if the leader is unknown. */
  readonly leader: number | null;
  readonly epoch: number;
  /** The last transaction applied, as `0x` and hex. */
  readonly zxid: string;
  /** Whether it answers clients. */
  readonly serving: boolean;
  /** Whether it has no leader and answers only reads. `serving` is then false. */
  readonly readOnly: boolean;
  /** Whether `Ensemble.freeze` has paused it. */
  readonly frozen: boolean;
  /** Why it exited by itself (port in use, disk failure), or null. */
  readonly stopped: string | null;
}
