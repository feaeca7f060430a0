/**
 * A view of the tree with all outstanding changes applied. Requests are validated against it, and
 * transaction digests are computed from it. Updates go to the outstanding changes, never to the
 * real tree.
 */

import { contentCrcOf, nodeDigest } from '../tree/treeDigest.ts';
import type { ACL, StatPersisted } from '../wire/dataRecords.ts';
import { ErrorCode, refusal } from '../wire/errorCodes.ts';
import type { Zxid } from '../wire/ids.ts';
import type { OutstandingChanges } from './outstandingChanges.ts';
import type { ZooKeeperServer } from './zooKeeperServer.ts';

/** An existing node. Read-only, and valid only until the next transaction is applied. */
export interface PendingNode {
  readonly stat: StatPersisted;
  readonly childCount: number;
  readonly acl: readonly ACL[];
  readonly dataLength: number;
  readonly contentCrc: number;
  readonly nodeDigest: number;
}

/** The changed fields; the others stay as they are. */
export interface NodeChange {
  readonly stat?: Partial<StatPersisted>;
  readonly childCount?: number;
  readonly acl?: readonly ACL[];
  readonly data?: Uint8Array | null;
}

/** The fields of a node that is being created. */
interface NewNode {
  readonly stat: StatPersisted;
  readonly acl: readonly ACL[];
  readonly data: Uint8Array | null;
}

const NO_ACL: readonly ACL[] = [];

export class PendingTree {
  readonly #server: ZooKeeperServer;
  readonly #changes: OutstandingChanges;
  readonly #digestEnabled: boolean;

  constructor(server: ZooKeeperServer) {
    this.#server = server;
    this.#changes = server.outstandingChanges;
    this.#digestEnabled = server.options.digestEnabled;
  }

  /** Throws `KeeperError` NoNode if the node will not exist. */
  node(path: string): PendingNode {
    const node = this.find(path);
    if (node === null) throw refusal(ErrorCode.NoNode, path);
    return node;
  }

  find(path: string): PendingNode | null {
    const change = this.#changes.get(path);
    if (change !== undefined) return change.stat === null ? null : change;
    const { tree } = this.#server.db;
    const node = tree.getNode(path);
    if (node === null) return null;
    return {
      stat: node,
      childCount: node.childCount,
      acl: tree.aclOf(node),
      dataLength: node.dataLength,
      contentCrc: node.contentCrc,
      nodeDigest: node.digest,
    };
  }

  add(zxid: Zxid, path: string, { stat, acl, data }: NewNode): void {
    const contentCrc = this.#contentCrcOf(path, data);
    const digest = this.#digestOf(path, contentCrc, stat);
    this.#changes.add({
      zxid,
      path,
      stat,
      childCount: 0,
      acl,
      dataLength: data?.length ?? 0,
      contentCrc,
      nodeDigest: digest,
      treeDigest: this.#digestAfter(digest),
    });
  }

  update(zxid: Zxid, path: string, before: PendingNode, change: NodeChange): void {
    const { data } = change;
    const stat = changedStat(before.stat, change.stat ?? {});
    const contentCrc = data === undefined ? before.contentCrc : this.#contentCrcOf(path, data);
    const digest = this.#digestOf(path, contentCrc, stat);
    this.#changes.add({
      zxid,
      path,
      stat,
      childCount: change.childCount ?? before.childCount,
      acl: change.acl ?? before.acl,
      dataLength: data === undefined ? before.dataLength : (data?.length ?? 0),
      contentCrc,
      nodeDigest: digest,
      treeDigest: this.#digestAfter(digest - before.nodeDigest),
    });
  }

  remove(zxid: Zxid, path: string, before: PendingNode): void {
    this.#changes.add({
      zxid,
      path,
      stat: null,
      childCount: 0,
      acl: NO_ACL,
      dataLength: 0,
      contentCrc: 0,
      nodeDigest: 0,
      treeDigest: this.#digestAfter(-before.nodeDigest),
    });
  }

  /** The tree's digest after all recorded changes. */
  treeDigest(): bigint {
    return this.#changes.last()?.treeDigest ?? this.#server.db.tree.treeDigest();
  }

  #contentCrcOf(path: string, data: Uint8Array | null): number {
    return this.#digestEnabled ? contentCrcOf(path, data) : 0;
  }

  #digestOf(path: string, contentCrc: number, stat: StatPersisted): number {
    return this.#digestEnabled ? nodeDigest(path, contentCrc, stat) : 0;
  }

  /** The tree digest after one node's digest has changed by `difference`. */
  #digestAfter(difference: number): bigint {
    if (!this.#digestEnabled) return 0n;
    return BigInt.asIntN(64, this.treeDigest() + BigInt(difference));
  }
}

/** Makes a new stat, because `stat` may be the live node. */
function changedStat(stat: StatPersisted, change: Partial<StatPersisted>): StatPersisted {
  return {
    czxid: stat.czxid,
    mzxid: change.mzxid ?? stat.mzxid,
    pzxid: change.pzxid ?? stat.pzxid,
    ctime: stat.ctime,
    mtime: change.mtime ?? stat.mtime,
    version: change.version ?? stat.version,
    cversion: change.cversion ?? stat.cversion,
    aversion: change.aversion ?? stat.aversion,
    ephemeralOwner: stat.ephemeralOwner,
  };
}
