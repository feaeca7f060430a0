/** Loads the transaction logs among an incident's files into memory. */

import { joinChunks } from '../../core/storage/gzipReader.ts';
import type { NamedBytes } from '../data/dataFiles.ts';
import { isLog, withoutPadding } from '../data/directoryFiles.ts';
import { streamContent, type UnpackedInput } from './contents.ts';
import { GzipError } from './gunzip.ts';

/** The limit for one file, and for all of them without their preallocated padding. */
const MAX_LOG_BYTES = 256 * 1024 ** 2;
const TOO_LARGE = `It was not read, because the transaction logs exceed ${MAX_LOG_BYTES / 1024 ** 2} MiB. Leave out those of other days.`;

export class TransactionLogs {
  readonly files: NamedBytes[] = [];
  #keptBytes = 0;

  /** Returns why the file could not be read in full, or null. */
  async add(content: UnpackedInput): Promise<string | null> {
    const path = content.path.replace(/\.gz$/i, '');
    if (!isLog(path)) return 'It was not read, because a transaction log must be named log.<zxid>.';
    if (Math.max(content.bytes.size, this.#keptBytes) > MAX_LOG_BYTES) return TOO_LARGE;
    const chunks: Uint8Array[] = [];
    let sizeBytes = 0;
    let problem: string | null = null;
    try {
      for await (const chunk of streamContent(content)) {
        sizeBytes += chunk.length;
        if (sizeBytes > MAX_LOG_BYTES) return TOO_LARGE;
        chunks.push(chunk);
      }
    } catch (error) {
      if (!(error instanceof GzipError)) throw error;
      problem = 'It is damaged or cut short. What comes before the damage was read.';
    }
    const bytes = withoutPadding(joinChunks(chunks, sizeBytes));
    this.#keptBytes += bytes.length;
    if (this.#keptBytes > MAX_LOG_BYTES) return TOO_LARGE;
    this.files.push({ path, bytes });
    return problem;
  }
}
