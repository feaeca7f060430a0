/**
 * Incrementally parses a snapshot body (the sessions and the tree), which is the same in a snapshot
 * file and in a SNAP. The caller handles whatever precedes and follows the body.
 */

import { joinBytes } from '../base/joinBytes.ts';
import { assert } from '../base/assert.ts';
import type { DataTree } from '../tree/dataTree.ts';
import type { DataTreeOptions } from '../tree/treeContents.ts';
import { TreeLoader } from '../tree/treeLoader.ts';
import { sessionId, type SessionId } from '../wire/ids.ts';
import { JuteReader, malformedRecordError } from '../wire/jute.ts';

const SESSION_BYTES = 12;

export class SnapshotBodyLoader {
  readonly sessions = new Map<SessionId, number>();
  readonly #tree: TreeLoader;
  /** Null until the session count has been read. */
  #sessionsLeft: number | null = null;
  /** The buffered chunks of an incomplete record. */
  #pending: Uint8Array[] = [];
  #pendingBytes = 0;

  /** See {@link TreeLoader} for `maxFieldBytes`. */
  constructor(options: DataTreeOptions, maxFieldBytes: number) {
    this.#tree = new TreeLoader(options, maxFieldBytes);
  }

  /** Whether the whole body has been read. */
  get loaded(): boolean {
    return this.#tree.loaded;
  }

  /** The tree, once {@link loaded}. The caller sets its `lastProcessedZxid`. */
  tree(): DataTree {
    return this.#tree.tree();
  }

  /**
   * Consumes a chunk. Returns null if more input is needed; otherwise the number of bytes in this
   * chunk that belong to the body. Throws `JuteError` on invalid input.
   */
  push(bytes: Uint8Array): number | null {
    assert(!this.loaded, 'the snapshot is already loaded');
    const pendingBytes = this.#pendingBytes;
    this.#pending.push(bytes);
    this.#pendingBytes += bytes.length;
    // A multi-megabyte znode arrives in hundreds of chunks. Concatenate them only once it can be
    // complete, to avoid quadratic copying.
    if (this.#pendingBytes < this.#tree.neededBytes) return null;
    const all = concat(this.#pending, this.#pendingBytes);
    let offset = this.#readSessions(all);
    if (this.#sessionsLeft === 0) offset = this.#tree.load(all, offset);
    this.#pending = this.loaded ? [] : [all.subarray(offset)];
    this.#pendingBytes = this.loaded ? 0 : all.length - offset;
    return this.loaded ? offset - pendingBytes : null;
  }

  #readSessions(bytes: Uint8Array): number {
    if (this.#sessionsLeft === 0) return 0;
    const reader = new JuteReader(bytes);
    if (this.#sessionsLeft === null) {
      if (reader.remaining < 4) return 0;
      this.#sessionsLeft = reader.int();
      if (this.#sessionsLeft < 0)
        throw malformedRecordError(`invalid session count ${this.#sessionsLeft}`);
    }
    while (this.#sessionsLeft > 0 && reader.remaining >= SESSION_BYTES) {
      this.sessions.set(sessionId(reader.long()), reader.int());
      this.#sessionsLeft--;
    }
    return reader.offset;
  }
}

/** Avoids the copy if one chunk holds all the bytes. */
function concat(pieces: readonly Uint8Array[], totalBytes: number): Uint8Array {
  return pieces.find((piece) => piece.length === totalBytes) ?? joinBytes(pieces);
}
