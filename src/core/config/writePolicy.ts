/** Hooks with which a server's host refuses requests by where they come from. ZooKeeper has no such hooks. */

import type { ACL } from '../wire/dataRecords.ts';

export interface WriteSource {
  /** The client's host. For a forwarded request, this is only what the learner claims. */
  readonly client: string | null;
}

/** A write, or one operation of a multi. */
export interface ZnodeWrite {
  readonly op: 'create' | 'delete' | 'setData' | 'setACL';
  readonly path: string;
  readonly data?: Uint8Array | null;
  /** The mode of the znode that would be created. */
  readonly flags?: number;
  readonly acl?: readonly ACL[] | null;
}

/** The tree as the write would find it: after all pending transactions, and the earlier operations of its multi. */
export interface WriteFacts {
  exists(path: string): boolean;
  /** Null if the znode does not exist, or if a change of its data is pending. */
  dataOf(path: string): Uint8Array | null;
  /** 0 if the znode does not exist. */
  childCountOf(path: string): number;
  /** The ephemeral znodes of the writer's session. */
  ownEphemerals(): ReadonlySet<string>;
}

/** The leader asks this before it validates a write. False gives NoAuth, whatever the ACL and the credentials. */
export type WritePolicy = (source: WriteSource, write: ZnodeWrite, facts: WriteFacts) => boolean;

/** Returns the reply that refuses a four-letter word to a client at this host, or null to answer the word. */
export type WordPolicy = (client: string, word: string) => string | null;
