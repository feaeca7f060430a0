/** Loads a snapshot file in slices and verifies its seals. Does not modify the disk. */

import type { Disk } from '../ports/disk.ts';
import type { DataTree } from '../tree/dataTree.ts';
import type { DataTreeOptions } from '../tree/treeContents.ts';
import type { SessionId } from '../wire/ids.ts';
import { JuteError } from '../wire/jute.ts';
import { Adler32 } from './adler32.ts';
import type { DataFile } from './dataDirectory.ts';
import { SnapshotBodyLoader } from './snapshotBodyLoader.ts';
import {
  checkSnapshotHeader,
  readSnapshotTail,
  SEAL_BYTES,
  SNAPSHOT_HEADER_BYTES,
} from './snapshotFormat.ts';
import { maxContentBytes, readSnapshotStream, type SnapshotConsumer } from './snapshotStream.ts';
import type { StorageDone } from './storageError.ts';

/** Trailer size limit: enough for three seals, a digest of any version and a zxid. */
const MAX_TAIL_BYTES = 3 * SEAL_BYTES + 256;

export interface LoadedSnapshot {
  readonly tree: DataTree;
  readonly sessions: Map<SessionId, number>;
}

/** Fails with `corrupt` if the file is not a complete, valid snapshot. */
export function loadSnapshot(
  disk: Disk,
  file: DataFile,
  options: DataTreeOptions,
  done: StorageDone<LoadedSnapshot>,
): void {
  readSnapshotStream(disk, file, new SnapshotParser(file, options), done);
}

class SnapshotParser implements SnapshotConsumer<LoadedSnapshot> {
  readonly #file: DataFile;
  readonly #body: SnapshotBodyLoader;
  readonly #sum = new Adler32();
  readonly #header = new Uint8Array(SNAPSHOT_HEADER_BYTES);
  #headerBytes = 0;
  readonly #tail = new Uint8Array(MAX_TAIL_BYTES);
  #tailBytes = 0;

  constructor(file: DataFile, options: DataTreeOptions) {
    this.#file = file;
    // Limit fields by the file size rather than `jute.maxbuffer`, so that lowering that setting
    // does not reject data that was accepted earlier.
    this.#body = new SnapshotBodyLoader(options, maxContentBytes(file));
  }

  push(chunk: Uint8Array): void {
    const bytes = this.#afterHeader(chunk);
    const bodyBytes = this.#body.loaded ? 0 : (this.#body.push(bytes) ?? bytes.length);
    this.#sum.update(bytes, 0, bodyBytes);
    const rest = bytes.subarray(bodyBytes);
    if (this.#tailBytes + rest.length > MAX_TAIL_BYTES) {
      throw new JuteError('malformed', 'unexpected data after the tree');
    }
    this.#tail.set(rest, this.#tailBytes);
    this.#tailBytes += rest.length;
  }

  finish(): LoadedSnapshot {
    if (!this.#body.loaded) throw new JuteError('truncated', 'it ends within the tree');
    const digest = readSnapshotTail(this.#tail.subarray(0, this.#tailBytes), this.#sum);
    const tree = this.#body.tree();
    tree.lastProcessedZxid = this.#file.zxid;
    if (digest !== null) tree.expectDigest(digest, this.#file.zxid);
    return { tree, sessions: this.#body.sessions };
  }

  /** Consumes the part of the chunk that belongs to the header, and returns the rest. */
  #afterHeader(chunk: Uint8Array): Uint8Array {
    const part = chunk.subarray(0, SNAPSHOT_HEADER_BYTES - this.#headerBytes);
    if (part.length === 0) return chunk;
    this.#header.set(part, this.#headerBytes);
    this.#headerBytes += part.length;
    this.#sum.update(part);
    if (this.#headerBytes === SNAPSHOT_HEADER_BYTES) checkSnapshotHeader(this.#header);
    return chunk.subarray(part.length);
  }
}
