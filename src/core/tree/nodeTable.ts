/**
 * Storage for a tree's znodes, addressed by row: blocks of rows for numeric fields and paths, and
 * slabs for data. `PathIndex` maps paths to rows.
 */

import { assert } from '../base/assert.ts';
import type { StatPersisted } from '../wire/dataRecords.ts';
import { DataNode, type NodeStore } from './dataNode.ts';
import { NodeData } from './nodeData.ts';
import { NodeRows, ROW_BITS, ROW_MASK } from './nodeRows.ts';

export class NodeTable implements NodeStore {
  readonly data = new NodeData((row) => this.node(row));
  readonly #blocks: NodeRows[] = [];
  /** Numbers of the blocks that are not full. New rows come from the last one. */
  readonly #nonFullBlocks: number[] = [];

  /** Allocates a znode with no data, parent or children. */
  add(path: string, acl: number, stat: StatPersisted): DataNode {
    const number = this.#nonFullBlocks.at(-1) ?? this.#addBlock();
    const block = this.#block(number);
    const row = (number << ROW_BITS) | block.add(path);
    if (block.isFull) this.#nonFullBlocks.pop();
    const node = new DataNode(this, block, row);
    node.initialize(acl, stat);
    return node;
  }

  /** `row` must be in use. */
  node(row: number): DataNode {
    return new DataNode(this, this.#block(row >> ROW_BITS), row);
  }

  path(row: number): string {
    return this.#block(row >> ROW_BITS).paths[row & ROW_MASK] ?? '';
  }

  /** Scans all znodes. */
  countPaths(prefix: string): number {
    let count = 0;
    for (const { paths } of this.#blocks)
      for (const path of paths) if (path.startsWith(prefix)) count++;
    return count;
  }

  /** Yields every znode but the root, whose path is empty like that of a free row. */
  *nodes(): Iterable<DataNode> {
    for (const [number, block] of this.#blocks.entries())
      for (const [index, path] of block.paths.entries())
        if (path !== '') yield new DataNode(this, block, (number << ROW_BITS) | index);
  }

  /** Frees the znode's storage. `node` must not be used afterwards. */
  remove(node: DataNode): void {
    this.data.release(node);
    const number = node.row >> ROW_BITS;
    const block = this.#block(number);
    if (block.isFull) this.#nonFullBlocks.push(number);
    block.remove(node.row & ROW_MASK);
    if (block.isEmpty) this.#blocks[number] = new NodeRows();
  }

  #addBlock(): number {
    const number = this.#blocks.push(new NodeRows()) - 1;
    this.#nonFullBlocks.push(number);
    return number;
  }

  #block(number: number): NodeRows {
    const block = this.#blocks[number];
    assert(block !== undefined, 'the row refers to a missing block');
    return block;
  }
}
