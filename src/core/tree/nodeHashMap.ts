/**
 * Maps paths to znodes (`NodeHashMap`) and maintains their digest and total size. Implements
 * copy-on-write for snapshots: before a znode changes, open views get to preserve its old state.
 */

import type { StatPersisted } from '../wire/dataRecords.ts';
import type { DataNode } from './dataNode.ts';
import { NodeTable } from './nodeTable.ts';
import { PathIndex } from './pathIndex.ts';
import { ROOT } from './paths.ts';
import { AdHash, contentCrcOf, nodeDigest } from './treeDigest.ts';

/** A point-in-time view of the znodes. */
export interface FrozenView {
  /** Sequence number; later views have higher stamps. */
  readonly stamp: number;
  /** Called before the first change or removal of `node` since the view was opened. */
  preserve(node: DataNode): void;
}

export class NodeHashMap {
  readonly #table = new NodeTable();
  readonly #index = new PathIndex((row) => this.#table.path(row));
  readonly #digestEnabled: boolean;
  readonly #hash = new AdHash();
  #dataSizeBytes = 0;
  /** Open views, oldest first. */
  readonly #views: FrozenView[] = [];
  #lastStamp = 0;

  constructor(digestEnabled: boolean) {
    this.#digestEnabled = digestEnabled;
  }

  /** The root counts twice, as "" and "/", to match ZooKeeper's node count. */
  get size(): number {
    const { count } = this.#index;
    return count === 0 ? 0 : count + 1;
  }

  /** Characters of all paths plus bytes of all data. */
  get dataSizeBytes(): number {
    return this.#dataSizeBytes;
  }

  digest(): bigint {
    return this.#hash.value();
  }

  get(path: string): DataNode | undefined {
    const row = this.#index.find(path === ROOT ? '' : path);
    return row === -1 ? undefined : this.#table.node(row);
  }

  /** The znode in `row`, which must be in use. */
  at(row: number): DataNode {
    return this.#table.node(row);
  }

  /** Counts the descendants of `path`, which must not be the root. */
  countBelow(path: string): number {
    return this.#table.countPaths(`${path}/`);
  }

  /** Every znode but the root, in no particular order. */
  values(): Iterable<DataNode> {
    return this.#table.nodes();
  }

  /** Allocates a znode without data. Set its data, then {@link put} it. */
  make(path: string, acl: number, stat: StatPersisted): DataNode {
    return this.#table.add(path, acl, stat);
  }

  put(node: DataNode): void {
    node.viewStamp = this.#lastStamp;
    this.#index.add(node.path, node.row);
    this.postChange(node);
  }

  /** Adds the root, which is also found as "/". */
  putRoot(node: DataNode): void {
    this.put(node);
    this.#dataSizeBytes += ROOT.length;
  }

  /** Removes a znode that is already unlinked from its parent, and detaches its children. */
  remove(node: DataNode): void {
    this.preChange(node);
    this.#index.remove(node.path);
    node.removeChildren();
    this.#table.remove(node);
  }

  /**
   * Sets the data of a node that is being changed or is about to be added. The tree owns the bytes
   * afterwards.
   */
  setData(node: DataNode, data: Uint8Array | null): void {
    this.#table.data.set(node, data);
    if (this.#digestEnabled) node.contentCrc = contentCrcOf(node.path, data);
  }

  /** Sets data read from a snapshot; the caller keeps the bytes. */
  loadData(node: DataNode, data: Uint8Array | null): void {
    this.#table.data.load(node, data);
    if (this.#digestEnabled) node.contentCrc = contentCrcOf(node.path, data);
  }

  /** Call before any change to a znode's data, stat, ACL or children. */
  preChange(node: DataNode): void {
    if (this.#views.length > 0) this.#preserve(node);
    this.#hash.remove(node.digest);
    this.#dataSizeBytes -= sizeOf(node);
  }

  /** Call after the change. */
  postChange(node: DataNode): void {
    if (this.#digestEnabled) node.digest = nodeDigest(node.path, node.contentCrc, node);
    this.#hash.add(node.digest);
    this.#dataSizeBytes += sizeOf(node);
  }

  nextStamp(): number {
    this.#lastStamp++;
    return this.#lastStamp;
  }

  openView(view: FrozenView): void {
    this.#views.push(view);
  }

  closeView(view: FrozenView): void {
    const index = this.#views.indexOf(view);
    if (index !== -1) this.#views.splice(index, 1);
  }

  /** Marks `node` as already read by `view`, so that later changes need not preserve it. */
  markVisited(view: FrozenView, node: DataNode): void {
    // The stamp also covers all older views, so only the oldest open view may advance it.
    if (this.#views[0] === view && node.viewStamp < view.stamp) node.viewStamp = view.stamp;
  }

  #preserve(node: DataNode): void {
    for (const view of this.#views) if (node.viewStamp < view.stamp) view.preserve(node);
    node.viewStamp = this.#lastStamp;
  }
}

const sizeOf = (node: DataNode): number => node.path.length + node.dataLength;
