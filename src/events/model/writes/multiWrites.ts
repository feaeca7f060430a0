/** Reads what a `multi` writes from its payload, of which other tabs receive only the start. Pure. */

import { JuteError, JuteReader } from '../../../core/wire/jute.ts';
import { OpCode } from '../../../core/wire/opCodes.ts';
import { TXN_HEADER_BYTES } from '../../../core/wire/txns.ts';

export interface FirstWrite {
  /** `OpCode.error` if the multi failed. */
  readonly txnType: number;
  readonly path: string | null;
  /** The start of the data of a `setData`. */
  readonly data: Uint8Array | null;
  readonly isDataComplete: boolean;
  /** The number of operations in the multi after this write. */
  readonly laterCount: number;
}

const FAILED: FirstWrite = {
  txnType: OpCode.error,
  path: null,
  data: null,
  isDataComplete: false,
  laterCount: 0,
};

/**
 * Returns the multi's first write. Returns null if the multi has only checks, or if the payload ends before the last
 * operation, which is needed to tell whether the multi failed.
 */
export function peekFirstWrite(payload: Uint8Array): FirstWrite | null {
  try {
    const reader = new JuteReader(payload, TXN_HEADER_BYTES);
    let first: FirstWrite | null = null;
    for (let laterCount = reader.int() - 1; laterCount >= 0; laterCount--) {
      const txnType = reader.int();
      if (txnType === OpCode.error) return FAILED;
      const body = new JuteReader(readAvailable(reader, reader.int()));
      if (first !== null || txnType === OpCode.check) continue;
      const path = body.string();
      const length = txnType === OpCode.setData ? body.int() : -1;
      const data = length < 0 ? null : readAvailable(body, length);
      first = { txnType, path, data, isDataComplete: data?.length === length, laterCount };
    }
    return first;
  } catch (error) {
    if (error instanceof JuteError) return null;
    throw error;
  }
}

export interface Deletion {
  /**
   * The root of the deleted subtree. Null if the deleted znodes are not one subtree, or if the payload is incomplete.
   */
  readonly top: string | null;
}

/** Null unless the multi's writes are all deletes, as far as the payload shows them. */
export function peekDeletion(payload: Uint8Array): Deletion | null {
  const paths: string[] = [];
  try {
    const reader = new JuteReader(payload, TXN_HEADER_BYTES);
    for (let leftCount = reader.int(); leftCount > 0; leftCount--) {
      const txnType = reader.int();
      if (txnType !== OpCode.delete && txnType !== OpCode.check) return null;
      const body = new JuteReader(readAvailable(reader, reader.int()));
      if (txnType === OpCode.delete) paths.push(body.string() ?? '');
    }
  } catch (error) {
    if (!(error instanceof JuteError)) throw error;
    return paths.length > 1 ? { top: null } : null;
  }
  // Only the last path can be the subtree's root, because a parent must be deleted after its
  // children.
  const last = paths.pop();
  if (last === undefined) return null;
  return { top: paths.every((path) => path.startsWith(`${last}/`)) ? last : null };
}

const readAvailable = (reader: JuteReader, length: number): Uint8Array =>
  reader.raw(Math.max(0, Math.min(length, reader.remaining)));
