/**
 * The learner's side of SNAP. Parses the leader's snapshot as it arrives and keeps the raw bytes,
 * so that the file on disk holds exactly what the leader sent.
 */

import { assert } from '../base/assert.ts';
import type { DataTree } from '../tree/dataTree.ts';
import type { DataTreeOptions } from '../tree/treeContents.ts';
import type { SessionId, Zxid } from '../wire/ids.ts';
import { Adler32 } from './adler32.ts';
import { snapshotName } from './dataDirectory.ts';
import { SnapshotBodyLoader } from './snapshotBodyLoader.ts';
import { snapshotHeader, snapshotTail } from './snapshotFormat.ts';
import { SnapshotOutput } from './snapshotStream.ts';

export interface ReceivedSnapshot {
  readonly file: string;
  readonly sizeBytes: number;
  /** The whole snapshot file. */
  readonly chunks: readonly Uint8Array[];
  /** Whether the file could not be read back. */
  readonly isTooLarge: boolean;
  readonly tree: DataTree;
  readonly sessions: Map<SessionId, number>;
}

export class SnapshotStreamLoader {
  readonly #body: SnapshotBodyLoader;
  readonly #isCompressed: boolean;
  readonly #output: SnapshotOutput;
  readonly #sum = new Adler32();

  constructor(options: DataTreeOptions, maxFieldBytes: number, isCompressed: boolean) {
    this.#isCompressed = isCompressed;
    this.#output = new SnapshotOutput(isCompressed);
    this.#body = new SnapshotBodyLoader(options, maxFieldBytes);
    this.#keep(snapshotHeader());
  }

  /**
   * Consumes a chunk, which the caller must not modify afterwards. Returns null if more input is
   * needed; otherwise the number of bytes in this chunk that belong to the snapshot. The rest
   * belongs to the packets that follow. Throws `JuteError` on invalid input.
   */
  push(bytes: Uint8Array): number | null {
    const bodyBytes = this.#body.push(bytes);
    this.#keep(bodyBytes === null ? bytes : bytes.subarray(0, bodyBytes));
    return bodyBytes;
  }

  /** The snapshot as of `zxid`. Call it once, after {@link push} has reported the end. */
  finish(zxid: Zxid): ReceivedSnapshot {
    assert(this.#body.loaded, 'the snapshot is incomplete');
    const tree = this.#body.tree();
    tree.lastProcessedZxid = zxid;
    this.#output.add(snapshotTail(this.#sum, tree.zxidDigest()), true);
    return {
      file: snapshotName(zxid, this.#isCompressed),
      sizeBytes: this.#output.sizeBytes,
      chunks: this.#output.chunks,
      isTooLarge: this.#output.isTooLarge,
      tree,
      sessions: this.#body.sessions,
    };
  }

  #keep(bytes: Uint8Array): void {
    this.#output.add(bytes);
    this.#sum.update(bytes);
  }
}
