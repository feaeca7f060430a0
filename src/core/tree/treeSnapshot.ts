/**
 * Serializes a point-in-time view of the tree in ZooKeeper's snapshot format, in slices, while the
 * tree keeps changing. A znode is copied just before its first change; unchanged znodes are read
 * from the live tree.
 */

import { assert } from '../base/assert.ts';
import {
  type ACL,
  type StatPersisted,
  writeACLs,
  writeStatPersisted,
} from '../wire/dataRecords.ts';
import type { Zxid } from '../wire/ids.ts';
import type { JuteWriter } from '../wire/jute.ts';
import type { DataNode } from './dataNode.ts';
import type { ZxidDigest } from './digestLog.ts';
import type { FrozenView, NodeHashMap } from './nodeHashMap.ts';
import { ROOT } from './paths.ts';

/** The end marker in ZooKeeper's snapshots. It is unambiguous because the root is written as "". */
export const END_OF_NODES = ROOT;

/** A node's state at the moment of the snapshot. */
interface FrozenNode extends StatPersisted {
  readonly path: string;
  readonly data: Uint8Array | null;
  readonly acl: number;
  readonly childCount: number;
  readonly childRows: readonly number[];
}

/** Siblings that are being written. */
interface Level {
  readonly rows: readonly number[];
  nextIndex: number;
}

export class TreeSnapshot implements FrozenView {
  readonly stamp: number;
  /** The last transaction in the snapshot, used in the file name. */
  readonly zxid: Zxid;
  /** The digest for the file's trailer; null if digests are disabled. */
  readonly digest: ZxidDigest | null;
  readonly #nodes: NodeHashMap;
  readonly #acls: readonly (readonly [number, readonly ACL[]])[];
  /** By the row that the znode had when the view was opened. A later znode may reuse that row. */
  readonly #preserved = new Map<number, FrozenNode>();
  readonly #levels: Level[];
  #nextAcl = 0;
  #state: 'aclCount' | 'acls' | 'nodes' | 'written' | 'ended' = 'aclCount';

  /** Use `DataTree.beginSnapshot` to create one. */
  constructor(
    nodes: NodeHashMap,
    acls: readonly (readonly [number, readonly ACL[]])[],
    zxid: Zxid,
    digest: ZxidDigest | null,
  ) {
    this.#nodes = nodes;
    this.#acls = acls;
    this.zxid = zxid;
    this.digest = digest;
    const root = nodes.get(ROOT);
    assert(root !== undefined, 'a tree must have a root');
    this.#levels = [{ rows: [root.row], nextIndex: 0 }];
    this.stamp = nodes.nextStamp();
    nodes.openView(this);
  }

  /** The number of znodes currently held as copies. */
  get preservedCount(): number {
    return this.#preserved.size;
  }

  /**
   * Writes the next slice, stopping once `writer` holds at least `maxBytes`. The body consists of
   * the ACLs, the znodes in preorder, and the end marker. Returns whether more remains.
   */
  next(maxBytes: number, writer: JuteWriter): boolean {
    assert(this.#state !== 'ended', 'the snapshot has ended');
    while (this.#state !== 'written' && writer.length < maxBytes) this.#writeOne(writer);
    return this.#state !== 'written';
  }

  /** Closes the view. Must be called even if the snapshot is abandoned. */
  end(): void {
    this.#state = 'ended';
    this.#preserved.clear();
    this.#nodes.closeView(this);
  }

  /** Called by the tree before `node` changes. */
  preserve(node: DataNode): void {
    this.#preserved.set(node.row, freeze(node));
  }

  #writeOne(writer: JuteWriter): void {
    if (this.#state === 'aclCount') this.#writeAclCount(writer);
    else if (this.#state === 'acls') this.#writeNextAcl(writer);
    else this.#writeNextNode(writer);
  }

  #writeAclCount(writer: JuteWriter): void {
    writer.int(this.#acls.length);
    this.#state = 'acls';
  }

  #writeNextAcl(writer: JuteWriter): void {
    const entry = this.#acls[this.#nextAcl];
    if (entry === undefined) {
      this.#state = 'nodes';
      return;
    }
    this.#nextAcl++;
    writer.long(BigInt(entry[0]));
    writeACLs(writer, entry[1]);
  }

  #writeNextNode(writer: JuteWriter): void {
    const level = this.#levels.at(-1);
    if (level === undefined) {
      writer.string(END_OF_NODES);
      this.#state = 'written';
      return;
    }
    const row = level.rows[level.nextIndex];
    level.nextIndex++;
    if (row === undefined) this.#levels.pop();
    else this.#writeNode(this.#visit(row), writer);
  }

  #visit(row: number): FrozenNode {
    const frozen = this.#preserved.get(row);
    if (frozen !== undefined) {
      this.#preserved.delete(row);
      return frozen;
    }
    const node = this.#nodes.at(row);
    this.#nodes.markVisited(this, node);
    return node;
  }

  #writeNode(node: FrozenNode, writer: JuteWriter): void {
    writer.string(node.path);
    writer.buffer(node.data);
    writer.long(BigInt(node.acl));
    writeStatPersisted(writer, node);
    if (node.childCount > 0) this.#levels.push({ rows: node.childRows, nextIndex: 0 });
  }
}

const freeze = (node: DataNode): FrozenNode => ({
  path: node.path,
  data: node.data,
  acl: node.acl,
  czxid: node.czxid,
  mzxid: node.mzxid,
  pzxid: node.pzxid,
  ctime: node.ctime,
  mtime: node.mtime,
  version: node.version,
  cversion: node.cversion,
  aversion: node.aversion,
  ephemeralOwner: node.ephemeralOwner,
  childCount: node.childCount,
  childRows: node.childRows,
});
