/** Writes the zip of a data directory. */

import { Zip, ZipDeflate } from 'fflate';
import type { NamedBytes } from './dataFiles.ts';

/** Bytes compressed between two progress reports. */
const PACK_STEP_BYTES = 1024 * 1024;

/** Compresses the files and returns the archive as a sequence of chunks. */
export function zip(
  files: readonly NamedBytes[],
  progress: (doneBytes: number) => void = () => {},
): readonly Uint8Array<ArrayBuffer>[] {
  const pieces: Uint8Array<ArrayBuffer>[] = [];
  const archive = new Zip((error, piece) => {
    if (error !== null) throw error;
    pieces.push(piece.slice());
  });
  let doneBytes = 0;
  for (const { path, bytes } of files) {
    const entry = new ZipDeflate(path, { level: 6 });
    archive.add(entry);
    for (let at = 0; at === 0 || at < bytes.length; at += PACK_STEP_BYTES) {
      const piece = bytes.slice(at, at + PACK_STEP_BYTES);
      entry.push(piece, at + PACK_STEP_BYTES >= bytes.length);
      doneBytes += piece.length;
      progress(doneBytes);
    }
  }
  archive.end();
  return pieces;
}
