/**
 * Reads the signature that follows a SNAP, which confirms that the learner consumed exactly the
 * snapshot's bytes.
 */

import { assert } from '../../base/assert.ts';
import { JuteReader, JuteWriter, malformedRecordError } from '../../wire/jute.ts';

/** ZooKeeper's signature at the end of a SNAP. */
const SNAPSHOT_SIGNATURE = 'BenWasHere';

/** The signature as it is encoded in the stream. */
export function encodeSnapshotSignature(): Uint8Array {
  const writer = new JuteWriter();
  writer.string(SNAPSHOT_SIGNATURE);
  return writer.toBytes();
}

const SIGNATURE_BYTES = encodeSnapshotSignature().length;

export class SnapshotTail {
  readonly #bytes = new Uint8Array(SIGNATURE_BYTES);
  #filled = 0;

  /**
   * Consumes the next bytes of the stream. Returns null until the signature is complete, then the
   * bytes after it. Throws JuteError if the signature is wrong.
   */
  push(bytes: Uint8Array): Uint8Array | null {
    assert(this.#filled < SIGNATURE_BYTES, 'the signature has already been read');
    const taken = bytes.subarray(0, SIGNATURE_BYTES - this.#filled);
    this.#bytes.set(taken, this.#filled);
    this.#filled += taken.length;
    if (this.#filled < SIGNATURE_BYTES) return null;
    const word = new JuteReader(this.#bytes).string();
    if (word !== SNAPSHOT_SIGNATURE)
      throw malformedRecordError('the snapshot is not followed by its signature');
    return bytes.subarray(taken.length);
  }
}
