/** Scans one file and determines its type: a server log, a GC log, a `zoo.cfg` and so on. */

import { decoderFor } from '../../inspect/textDecoder.ts';
import { ConfigError } from '../../core/config/configError.ts';
import {
  streamContent,
  type UnpackedInput,
  unpackInputFiles,
  type InputFile,
  tooLargeError,
} from './contents.ts';
import { GzipError } from '../../inspect/gunzip.ts';
import { LineSplitter } from './lineSplitter.ts';
import { LogReader, type LogSource } from './logReader.ts';
import { type SupportFile, identifyDataFile, parseSupportFile } from './supportFiles.ts';
import type { LoggedId } from './textLayout.ts';

export interface ScannedFile<Id = number> {
  readonly content: UnpackedInput;
  /** The size after decompression. */
  readonly sizeBytes: number;
  readonly lineCount: number;
  /** Empty if it is not a server's log. */
  readonly sources: readonly LogSource<Id>[];
  /** Null if it is a server's log. */
  readonly parsed: SupportFile<Id> | null;
  /** Why the file could not be read in full; null if it could. */
  readonly problem: string | null;
  readonly checkpoints: readonly Checkpoint[];
}

/** A position at which reading can resume, with the number of complete lines before it. */
interface Checkpoint {
  readonly offsetBytes: number;
  readonly lineCount: number;
}

const CHECKPOINT_DISTANCE_BYTES = 1024 ** 2;
/** Number of leading bytes used to identify and parse a file that is not a log. */
const HEAD_BYTES = 1024 ** 2;
const CARRIAGE_RETURN = 13;
const SAMPLE_BYTES = 64 * 1024;
/** Enough for every magic number below. */
const MAGIC_BYTES = 512;
const UNKNOWN_LAYOUT =
  'It looks like a log, but its layout or encoding is not supported, so it was not read.';
/** The magic numbers of unsupported archive formats. */
const OTHER_ARCHIVES: readonly (readonly [format: string, offset: number, magic: string])[] = [
  ['tar', 257, 'ustar'],
  ['bzip2', 0, 'BZh'],
  ['xz', 1, '7zXZ'],
  ['7z', 0, '7z\xbc\xaf'],
  ['zstd', 0, '(\xb5/\xfd'],
];

/** @throws Error with a message for the user if the file unpacks to more than `maxBytes` */
export async function scanFile(
  content: UnpackedInput,
  maxBytes: number,
  onRead: (sizeBytes: number) => void,
): Promise<ScannedFile<LoggedId>> {
  const start = await readHead(content, MAGIC_BYTES);
  const binary = identifyBinary(String.fromCharCode(...start));
  if (binary !== null) {
    const sizeBytes = content.bytes.size;
    onRead(sizeBytes);
    return { content, sizeBytes, lineCount: 0, sources: [], checkpoints: [], ...binary };
  }
  const reader = new LogReader();
  const checkpoints: Checkpoint[] = [];
  const canResume = !content.isGzip && decoderFor(start).encoding === 'utf-8';
  let sizeBytes = 0;
  let problem: string | null = null;
  try {
    for await (const chunk of streamContent(content, onRead)) {
      reader.push(chunk);
      sizeBytes += chunk.length;
      if (sizeBytes > maxBytes) throw tooLargeError();
      const distanceBytes = sizeBytes - (checkpoints.at(-1)?.offsetBytes ?? 0);
      const maySplitCrLf = chunk.at(-1) === CARRIAGE_RETURN;
      if (canResume && !maySplitCrLf && distanceBytes >= CHECKPOINT_DISTANCE_BYTES) {
        checkpoints.push({ offsetBytes: sizeBytes, lineCount: reader.lineCount });
      }
    }
  } catch (error) {
    if (!(error instanceof GzipError)) throw error;
    problem = `It is damaged or cut short after ${reader.lineCount} lines. What comes before was read.`;
  }
  const sources = reader.end();
  const scanned = {
    content,
    sizeBytes,
    lineCount: reader.lineCount,
    sources,
    checkpoints,
    problem,
  };
  if (sources.length > 0) return { ...scanned, parsed: null };
  const pauses = reader.collectorPauses;
  if (pauses !== null) return { ...scanned, parsed: { kind: 'collector', pauses } };
  const head = await readHead(content, HEAD_BYTES);
  const text = decoderFor(head).decode(head);
  try {
    const parsed = parseSupportFile(text);
    const isLog = parsed.kind === 'other' && resemblesLog(text);
    return { ...scanned, parsed, problem: problem ?? (isLog ? UNKNOWN_LAYOUT : null) };
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const invalid = `It is not a valid configuration: ${error.message}`;
    return { ...scanned, parsed: { kind: 'other' }, problem: invalid };
  }
}

/** Whether the file starts like a server's log, a GC log or a saved status. It must not be a zip. */
export async function looksLikeLog(file: InputFile): Promise<boolean> {
  const [content] = await unpackInputFiles([file]);
  if (content === undefined) return false;
  const head = new Blob([await readHead(content, SAMPLE_BYTES)]);
  const { parsed, problem } = await scanFile(
    { path: file.path, bytes: head, isGzip: false },
    Infinity,
    () => {},
  );
  return (
    parsed === null ||
    parsed.kind === 'collector' ||
    parsed.kind === 'status' ||
    problem === UNKNOWN_LAYOUT
  );
}

/** Returns lines `first` to `last` (1-based, inclusive), or fewer at the end of the file. */
export async function readLines(
  { content, checkpoints }: ScannedFile,
  first: number,
  last: number,
): Promise<readonly string[]> {
  // A checkpoint may lie in the middle of the line after it.
  const checkpoint = checkpoints.findLast(({ lineCount }) => lineCount + 1 < first);
  const skippedCount = checkpoint?.lineCount ?? 0;
  const lines: string[] = [];
  const splitter = new LineSplitter((text, number) => {
    if (skippedCount + number >= first && skippedCount + number <= last) lines.push(text);
  });
  for await (const chunk of intactChunks(content, checkpoint?.offsetBytes ?? 0)) {
    splitter.push(chunk);
    if (skippedCount + splitter.lineCount >= last) return lines;
  }
  splitter.end();
  return lines;
}

/** Returns up to `maxBytes` from the start of the file, after decompression. */
async function readHead(
  content: UnpackedInput,
  maxBytes: number,
): Promise<Uint8Array<ArrayBuffer>> {
  const head = new Uint8Array(content.isGzip ? maxBytes : Math.min(maxBytes, content.bytes.size));
  let sizeBytes = 0;
  for await (const chunk of intactChunks(content, 0)) {
    const part = chunk.subarray(0, head.length - sizeBytes);
    head.set(part, sizeBytes);
    sizeBytes += part.length;
    if (sizeBytes === head.length) break;
  }
  return head.subarray(0, sizeBytes);
}

/**
 * Yields chunks up to the first damage in a gzip file, without throwing. `scanFile` reports the
 * damage.
 */
async function* intactChunks(
  content: UnpackedInput,
  fromBytes: number,
): AsyncGenerator<Uint8Array> {
  try {
    yield* streamContent(content, undefined, fromBytes);
  } catch (error) {
    if (!(error instanceof GzipError)) throw error;
  }
}

/** Also in UTF-16 without a byte order mark, which has a zero beside each character. */
const resemblesLog = (text: string): boolean =>
  text
    .replaceAll('\0', '')
    .split('\n')
    .some((line) => /\d:\d\d:\d\d/.test(line) && /\b(?:INFO|WARN|ERROR)\b/i.test(line));

/**
 * Identifies data files and unsupported archives, and returns null for anything else. Data files
 * must not be parsed as text, because a znode can contain a log line.
 */
function identifyBinary(start: string): Pick<ScannedFile, 'parsed' | 'problem'> | null {
  const parsed = identifyDataFile(start);
  if (parsed !== null) return { parsed, problem: null };
  const archive = OTHER_ARCHIVES.find(([, offset, magic]) => start.startsWith(magic, offset));
  if (archive === undefined) return null;
  return {
    parsed: { kind: 'other' },
    problem: `It was not read, because its format is ${archive[0]}. Unpack it first.`,
  };
}
