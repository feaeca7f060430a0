/**
 * The node changes of transactions that are prepared but not yet applied, in order and indexed by
 * path (`ZooKeeperServer.ChangeRecord`). The leader validates new requests against them, and rolls
 * them back when a multi fails.
 */

import { Queue } from '../base/queue.ts';
import type { ServerMetrics } from '../base/serverMetrics.ts';
import { PathIndex } from '../tree/pathIndex.ts';
import type { ACL, StatPersisted } from '../wire/dataRecords.ts';
import type { Zxid } from '../wire/ids.ts';

/** A node's state after transaction `zxid`. Records are immutable. */
export type ChangeRecord = Change<StatPersisted> | Change<null>;

interface Change<S extends StatPersisted | null> {
  readonly zxid: Zxid;
  readonly path: string;
  /** Null if the transaction deletes the node. */
  readonly stat: S;
  readonly childCount: number;
  readonly acl: readonly ACL[];
  readonly dataLength: number;
  /** The CRC-32 state after the path and data; 0 if digests are disabled. */
  readonly contentCrc: number;
  /** The node's contribution to the tree digest; 0 if digests are disabled. */
  readonly nodeDigest: number;
  /** The digest of the whole tree after this change. */
  readonly treeDigest: bigint;
}

/** Record numbers wrap to 0 after this value. Far fewer records are ever outstanding at once. */
const LAST_NUMBER = 2 ** 30 - 1;

export class OutstandingChanges {
  readonly #records = new Queue<ChangeRecord>();
  /**
   * Maps each path to the number of its latest record. A `Map` would retain applied records: after
   * a rehash its old table still points to the new one, and once V8 has promoted an old table, only
   * a full collection frees that chain.
   */
  readonly #latest = new PathIndex((number) => this.#recordOf(number)?.path ?? '');
  readonly #counters: ServerMetrics['counters'];
  #removedCount = 0;

  constructor(counters: ServerMetrics['counters']) {
    this.#counters = counters;
  }

  get size(): number {
    return this.#records.length;
  }

  /** The last unapplied change of the node. */
  get(path: string): ChangeRecord | undefined {
    const number = this.#latest.find(path);
    return number === -1 ? undefined : this.#recordOf(number);
  }

  last(): ChangeRecord | undefined {
    return this.#records.at(this.size - 1);
  }

  add(record: ChangeRecord): void {
    this.#latest.set(record.path, this.#numberAt(this.size));
    this.#records.push(record);
    this.#counters.outstanding_changes_queued += 1;
  }

  /** All unapplied changes, in order. */
  records(): Iterable<ChangeRecord> {
    return this.#records;
  }

  /** Removes all changes up to `zxid`, because they have been applied to the tree. */
  removeUpTo(zxid: Zxid): void {
    for (;;) {
      const record = this.#records.peek();
      if (record === undefined || record.zxid > zxid) break;
      this.#unindex(record.path, 0);
      this.#records.shift();
      this.#removedCount += 1;
      this.#counters.outstanding_changes_removed += 1;
    }
  }

  /**
   * Removes every change of transaction `zxid`, which must be the last one prepared. Earlier
   * changes of the same nodes become visible again.
   */
  rollback(zxid: Zxid): void {
    const paths = new Set<string>();
    for (let record = this.last(); record?.zxid === zxid; record = this.last()) {
      this.#unindex(record.path, this.size - 1);
      this.#records.pop();
      paths.add(record.path);
    }
    if (paths.size === 0) return;
    let index = 0;
    for (const { path } of this.#records) {
      if (paths.has(path)) this.#latest.set(path, this.#numberAt(index));
      index += 1;
    }
  }

  /** Unindexes the record at `index` (0 is the oldest), unless its path has a later record. */
  #unindex(path: string, index: number): void {
    if (this.#latest.find(path) === this.#numberAt(index)) this.#latest.remove(path);
  }

  #numberAt(index: number): number {
    return (this.#removedCount + index) & LAST_NUMBER;
  }

  #recordOf(number: number): ChangeRecord | undefined {
    return this.#records.at((number - this.#removedCount) & LAST_NUMBER);
  }
}
