/** Parses the file of an import in a Worker, since a large one would block the page for seconds. */

import { joinBytes } from '../../../../core/base/joinBytes.ts';
import { expose, transfer } from 'comlink';
import { parseImport } from './importFormats.ts';
import type { SubtreeZnode } from '../subtree/subtreeFile.ts';

/** Limits of one batch, which the page can receive in a few milliseconds. */
const BATCH_NODE_COUNT = 1_000;
const BATCH_BYTES = 4 * 1024 * 1024;

/** A batch of znodes for the page. All their data is in one buffer, since transferring many buffers is slow. */
export interface PackedZnodes {
  readonly znodes: readonly (Omit<SubtreeZnode, 'data'> & { readonly sizeBytes: number | null })[];
  readonly bytes: Uint8Array;
}

export class SubtreeWorker {
  #znodes: readonly SubtreeZnode[] = [];
  #sentCount = 0;

  /** @throws Error if it is not an exported subtree */
  async open(file: Blob): Promise<{ readonly root: string; readonly nodeCount: number }> {
    const { root, znodes } = await parseImport(new Uint8Array(await file.arrayBuffer()));
    this.#znodes = znodes;
    return { root, nodeCount: znodes.length };
  }

  /** Returns the next batch, which is empty at the end. */
  next(): PackedZnodes {
    const from = this.#sentCount;
    let sizeBytes = 0;
    while (this.#sentCount < from + BATCH_NODE_COUNT && sizeBytes < BATCH_BYTES) {
      const znode = this.#znodes[this.#sentCount];
      if (znode === undefined) break;
      sizeBytes += znode.data?.length ?? 0;
      this.#sentCount += 1;
    }
    return pack(this.#znodes.slice(from, this.#sentCount));
  }
}

function pack(znodes: readonly SubtreeZnode[]): PackedZnodes {
  const bytes = joinBytes(znodes.flatMap(({ data }) => (data === null ? [] : [data])));
  const withoutData = znodes.map(({ data, ...znode }) => ({
    ...znode,
    sizeBytes: data?.length ?? null,
  }));
  return transfer({ znodes: withoutData, bytes }, [bytes.buffer]);
}

expose(new SubtreeWorker());
