/** Converts runs to text, links and files, and back. A Worker writes and checks the text, since both replay the run. */

import { isZip } from '../../../../../inspect/archive.ts';
import { decoderFor } from '../../../../../inspect/textDecoder.ts';
import { readRunFile } from '../../../../../inspect/readRunFile.ts';
import type { RunFile } from '../../../../../inspect/runs/runFile.ts';
import { compressForLink, decompressFromLink, extractEncodedRun } from '../../../packedText.ts';
import type { RunPosition } from '../../../playback.ts';
import { MAX_RUN_FILE_BYTES, MAX_RUN_LENGTH } from '../../../../../inspect/runs/runLimits.ts';
import type { Run } from '../../../../../inspect/runs/run.ts';
import type { SharedRun } from '../../../sharedRun.ts';
import { fileText } from '../../../../../ui/base/util/fileText.ts';
import { sizeText } from '../../../../../ui/base/util/sizeText.ts';
import { askOnce } from '../askOnce.ts';

/** Some chat and mail programs truncate longer links. */
export const LONGEST_LINK_LENGTH = 8 * 1024;
const FILE_IN_LINK = /[#&]file=([^&]*)/;
const FORMAT_LINE = /^[ \t\u00a0]*tabkeeper\s+(run|lesson)\b/m;

export const runAsText = (run: Run, position: RunPosition): Promise<string> =>
  askOnce((tasks) => tasks.formatSharedRun(run, position));

/** `page` is the lab's URL without a fragment. */
export const runAsLink = async (text: string, page: string): Promise<string> =>
  `${page}#run=${await compressForLink(text)}`;

/** Parses a run's text. Like the other readers below, it rejects with a message for the user. */
export const runFromText = (text: string, disks?: RunFile['disks']): Promise<SharedRun> =>
  askOnce((tasks) => tasks.parseSharedRun(text, disks));

/** `encoded` is the value of `run=` in a link. */
export const runFromLink = async (encoded: string): Promise<SharedRun> =>
  runFromText(await decompressFromLink(encoded));

export async function runFromFile(file: Blob): Promise<SharedRun> {
  const isZipped = isZip(await readStart(file));
  const maxBytes = isZipped ? MAX_RUN_FILE_BYTES : MAX_RUN_LENGTH;
  if (file.size > maxBytes) {
    throw new Error(
      `This file is too large for a lab run: it has ${sizeText(file.size)}, and the limit is ${sizeText(maxBytes)}.`,
    );
  }
  const bytes = new Uint8Array(await file.arrayBuffer());
  if (!isZipped) return runFromText(await fileText(bytes, maxBytes));
  const { text, disks } = await readRunFile(bytes);
  return runFromText(text, disks);
}

/**
 * Whether the file is a run rather than a lesson. Comments of any length may precede the line that names the format.
 */
export async function isRunFile(file: Blob): Promise<boolean> {
  const start = await readStart(file);
  return isZip(start) || FORMAT_LINE.exec(decoderFor(start).decode(start))?.[1] === 'run';
}

const readStart = async (file: Blob): Promise<Uint8Array> =>
  new Uint8Array(await file.slice(0, MAX_RUN_LENGTH).arrayBuffer());

/** Reads the run that a URL fragment contains or points to. Returns null if it has none. */
export function readLinkedRun(fragment: string): Promise<SharedRun> | null {
  const encoded = extractEncodedRun(fragment);
  if (encoded !== null) return runFromLink(encoded);
  // Unlike `decodeURIComponent`, this accepts malformed escapes.
  const url = new URLSearchParams(`url=${FILE_IN_LINK.exec(fragment)?.[1] ?? ''}`).get('url');
  return url?.startsWith(`blob:${location.origin}/`) === true ? runFromBlobUrl(url) : null;
}

/** Reads a run from a `blob:` URL. The URL is valid only while the page that created it is open. */
async function runFromBlobUrl(url: string): Promise<SharedRun> {
  let file: Blob;
  try {
    file = await (await fetch(url)).blob();
  } catch (cause) {
    throw new Error(
      'The page that held this data has been closed. Import the data again, or open the file that it was saved as.',
      { cause },
    );
  }
  return runFromFile(file);
}
