/**
 * Indexes the transactions in log files and reports torn or damaged records. Only positions are
 * stored, because a log can hold a million transactions; each is decoded again on demand.
 */

import type { DataFile } from '../../core/storage/dataDirectory.ts';
import { type LogRecord, TxnLogParser } from '../../core/storage/txnLogFormat.ts';
import { follows } from '../../core/storage/zxidOrder.ts';
import { type Zxid, zxid, zxidToString } from '../../core/wire/ids.ts';
import type { LoadedFile } from './dataFiles.ts';
import { type FoundTxn, TxnIndex } from './txnIndex.ts';

const PROGRESS_EVERY = 1_000;

/** A problem or observation concerning a file. */
export interface TxnLogFinding {
  readonly file: string;
  /** The byte offset of the finding; null if it concerns the whole file. */
  readonly offset: number | null;
  /** `damage`: the file is corrupt. `note`: informational, such as a missing file. */
  readonly weight: 'note' | 'damage';
  readonly text: string;
}

export interface LogInspection {
  readonly file: LoadedFile;
  readonly reading: LogScanner;
}

/**
 * Indexes the logs in zxid order. Where two overlap, the newer file wins, because the older one was
 * written while the server was cut off from the ensemble. The newest log may still grow.
 */
export function readLogs(
  files: readonly LoadedFile[],
  findings: TxnLogFinding[],
  progress: (doneBytes: number, totalBytes: number) => void = () => undefined,
): { readonly places: TxnIndex; readonly logs: readonly LogInspection[] } {
  const places = new TxnIndex();
  const totalBytes = files.reduce((sum, { bytes }) => sum + bytes.length, 0);
  let doneBytes = 0;
  const logs = files.map((file) => {
    places.open(file);
    const reading = new LogScanner(file);
    reading.push(file.bytes, (found) => {
      if (reading.txnCount === 1) dropOverlap(places, file, found.zxid, findings);
      if (reading.txnCount % PROGRESS_EVERY === 0) progress(doneBytes + found.offset, totalBytes);
      places.add(found);
    });
    doneBytes += file.bytes.length;
    progress(doneBytes, totalBytes);
    return { file, reading };
  });
  return { places, logs };
}

/**
 * Drops the transactions of older logs that have a zxid of `first` or higher, since they belong to
 * a divergent history.
 */
function dropOverlap(
  places: TxnIndex,
  file: DataFile,
  first: Zxid,
  findings: TxnLogFinding[],
): void {
  const before = places.countUpTo(zxid(first - 1n));
  if (before === places.length) return;
  places.truncate(before);
  findings.push({
    file: file.name,
    offset: null,
    weight: 'damage',
    text: `It begins at ${zxidToString(first)}, before the end of the previous log.`,
  });
}

/** Incrementally reads one log file, which may still be growing. */
export class LogScanner {
  readonly findings: TxnLogFinding[] = [];
  /** The end of the last complete record, or all pushed bytes while more input is expected. */
  usedBytes = 0;
  /** Bytes pushed so far. */
  pushedBytes = 0;
  /** Set once corruption is found. Nothing after that point can be trusted. */
  damaged = false;
  txnCount = 0;
  readonly #file: DataFile;
  readonly #parser = new TxnLogParser();
  #last: Zxid | null = null;

  constructor(file: DataFile) {
    this.#file = file;
  }

  /** Adds the next bytes of the file, and reports the transactions that are now complete. */
  push(bytes: Uint8Array, found: (txn: FoundTxn) => void): void {
    this.pushedBytes += bytes.length;
    this.#parser.push(bytes);
    this.#read(found);
  }

  /** Signals the end of the file, so that a partial record is reported as torn. */
  end(): void {
    this.#parser.end();
    this.#read(() => undefined);
  }

  #read(found: (txn: FoundTxn) => void): void {
    for (;;) {
      const item = this.#parser.next();
      switch (item.kind) {
        case 'record':
          found(this.#acceptRecord(item.record));
          continue;
        case 'more':
          this.usedBytes = this.pushedBytes;
          return;
        case 'end':
          this.usedBytes = item.sizeBytes;
          this.#ended(item.torn);
          return;
        case 'corrupt':
          this.usedBytes = item.offset;
          if (!this.damaged) this.findings.push(damageFinding(this.#file, item));
          this.damaged = true;
          return;
      }
    }
  }

  #acceptRecord({ zxid: at, offset, payload }: LogRecord): FoundTxn {
    const wrong = zxidProblem(this.#file, this.#last, at);
    const file = this.#file.name;
    if (wrong !== null) this.findings.push({ file, offset, weight: 'damage', text: wrong });
    this.#last = at;
    this.txnCount += 1;
    return { zxid: at, offset, sizeBytes: payload.length };
  }

  #ended(torn: string | null): void {
    if (torn !== null) this.findings.push(tornFinding(this.#file, this.usedBytes, torn));
    else if (this.#last === null) this.findings.push(emptyFinding(this.#file));
  }
}

/** Describes what is wrong with the next record's zxid, or returns null. */
function zxidProblem(file: DataFile, previous: Zxid | null, next: Zxid): string | null {
  if (previous === null) {
    return next === file.zxid
      ? null
      : `The first transaction is ${zxidToString(next)}, which does not match the file name.`;
  }
  if (next === previous) {
    return `${zxidToString(next)} occurs twice. ZooKeeper 3.9 repeats a zxid for a request that it cannot decode.`;
  }
  return follows(previous, next)
    ? null
    : `${zxidToString(next)} comes after ${zxidToString(previous)}: the transactions in between are missing.`;
}

const damageFinding = (
  file: DataFile,
  { offset, reason }: { readonly offset: number; readonly reason: string },
): TxnLogFinding => ({
  file: file.name,
  offset,
  weight: 'damage',
  text: `Damaged at byte ${offset}: ${reason}. Nothing after it can be trusted.`,
});

const tornFinding = (file: DataFile, offset: number, torn: string): TxnLogFinding => ({
  file: file.name,
  offset,
  weight: 'note',
  text: `The last record was never finished: ${torn}. A server truncates the log at byte ${offset} on startup; it never acknowledged this record.`,
});

const emptyFinding = (file: DataFile): TxnLogFinding => ({
  file: file.name,
  offset: null,
  weight: 'note',
  text: 'It holds no transaction.',
});
