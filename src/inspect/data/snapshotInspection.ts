/**
 * Parses a snapshot file into its tree, sessions and digest, or reports why a server would reject
 * it.
 */

import { Adler32 } from '../../core/storage/adler32.ts';
import { isSnappy, SNAPPY_REFUSAL } from '../../core/storage/dataDirectory.ts';
import { SnapshotBodyLoader } from '../../core/storage/snapshotBodyLoader.ts';
import {
  checkSnapshotHeader,
  readSnapshotTail,
  SNAPSHOT_HEADER_BYTES,
} from '../../core/storage/snapshotFormat.ts';
import type { DataTree } from '../../core/tree/dataTree.ts';
import type { DigestMismatch, ZxidDigest } from '../../core/tree/digestLog.ts';
import type { SessionId } from '../../core/wire/ids.ts';
import { JuteError } from '../../core/wire/jute.ts';
import type { LoadedFile } from './dataFiles.ts';

/** Read size, which is also the precision with which damage is located. */
const STEP_BYTES = 64 * 1024;

export type SnapshotInspection =
  | {
      readonly kind: 'whole';
      readonly file: LoadedFile;
      readonly tree: DataTree;
      readonly sessions: ReadonlyMap<SessionId, number>;
      /**
       * Null if the snapshot has no digest, for example because it precedes the first transaction.
       */
      readonly digest: ZxidDigest | null;
    }
  | {
      readonly kind: 'damaged';
      readonly file: LoadedFile;
      /** The damage is probably at or after this byte. */
      readonly offset: number;
      readonly reason: string;
    };

/**
 * Each call builds a new tree. `mismatched` is called for every digest mismatch, during loading or
 * when transactions are applied later.
 */
export function inspectSnapshot(
  file: LoadedFile,
  mismatched: (mismatch: DigestMismatch) => void = () => undefined,
): SnapshotInspection {
  // Gzip files are unpacked before they get here.
  if (isSnappy(file)) return { kind: 'damaged', file, offset: 0, reason: SNAPPY_REFUSAL };
  let offset = 0;
  try {
    const sum = new Adler32();
    const options = { extendedTypesEnabled: true, digestMismatched: mismatched };
    const body = new SnapshotBodyLoader(options, file.bytes.length);
    checkSnapshotHeader(file.bytes);
    offset = SNAPSHOT_HEADER_BYTES;
    while (!body.loaded) {
      const step = file.bytes.subarray(offset, offset + STEP_BYTES);
      if (step.length === 0) throw new JuteError('truncated', 'it ends within the tree');
      offset += body.push(step) ?? step.length;
    }
    sum.update(file.bytes, 0, offset);
    const digest = readSnapshotTail(file.bytes.subarray(offset), sum);
    const tree = body.tree();
    tree.lastProcessedZxid = file.zxid;
    if (digest !== null) tree.expectDigest(digest, file.zxid);
    const written = digest !== null && digest.zxid > 0n ? digest : null;
    return { kind: 'whole', file, tree, sessions: body.sessions, digest: written };
  } catch (error) {
    if (!(error instanceof JuteError)) throw error;
    return { kind: 'damaged', file, offset, reason: error.message };
  }
}
