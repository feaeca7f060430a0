/** Converts runs to texts and links, and back. A Worker writes and parses the text. */

import { readRunFile, type RunFile, writeRunFile } from '../../../lab/data/runFile.ts';
import { compressForLink, decompressFromLink } from '../../../lab/packedText.ts';
import type { RunPosition } from '../../../lab/playback.ts';
import { MAX_RUN_FILE_BYTES, MAX_RUN_LENGTH } from '../../../lab/runLimits.ts';
import type { Run } from '../../../lab/runText.ts';
import type { SharedRun } from '../../../lab/sharedRun.ts';
import { fileText } from '../../util/fileText.ts';
import { sizeText } from '../../util/sizeText.ts';
import { askOnce } from '../askOnce.ts';

/** Longest link to offer. Some chat and mail programs cut longer ones. */
export const LONGEST_LINK_LENGTH = 8 * 1024;
const FILE_IN_LINK = /[#&]file=([^&]*)/;
/** The first bytes of a zip. */
const ZIP_MARK = 'PK';
/** A UTF-16 byte order mark decodes as U+FFFD. */
const FORMAT_LINE = /^[ \t\u00a0\ufffd]*tabkeeper\s+(run|lesson)\b/m;

/** The run cannot be opened. The message is for people. */
class UnreadableRun extends Error {
  override readonly name = 'UnreadableRun';
}

export const runAsText = (run: Run, position: RunPosition): Promise<string> =>
  askOnce((tasks) => tasks.formatSharedRun(run, position));

/** @throws UnreadableRun */
export async function runFromText({ text, disks }: RunContent): Promise<SharedRun> {
  try {
    return await askOnce((tasks) => tasks.parseSharedRun(text, disks));
  } catch (cause) {
    // An error from a Worker keeps its name, but not its class.
    if (!(cause instanceof Error && cause.name === 'RunTextError')) throw cause;
    throw new UnreadableRun(cause.message, { cause });
  }
}

/** A run's text, and the data beside it. */
export type RunContent = Pick<RunFile, 'text'> & Partial<RunFile>;

/** Whether the file is a run rather than a lesson. Comments of any length may precede the line that says which. */
export async function isRunFile(file: Blob): Promise<boolean> {
  // Text in UTF-16 has a 0 in each letter, and two bytes before the first one.
  const start = (await file.slice(0, MAX_RUN_LENGTH).text()).replaceAll('\0', '');
  return start.startsWith(ZIP_MARK) || FORMAT_LINE.exec(start)?.[1] === 'run';
}

/** @throws Error for people if the file is no run or is too large */
export async function contentOfRunFile(file: Blob): Promise<RunContent> {
  const isZip = (await file.slice(0, ZIP_MARK.length).text()) === ZIP_MARK;
  const mostBytes = isZip ? MAX_RUN_FILE_BYTES : MAX_RUN_LENGTH;
  if (file.size > mostBytes) {
    throw new UnreadableRun(
      `This file has ${sizeText(file.size)}, and a run of the lab has at most ${sizeText(mostBytes)}. It is probably another file.`,
    );
  }
  const bytes = new Uint8Array(await file.arrayBuffer());
  if (!isZip) return { text: await fileText(bytes, mostBytes) };
  return readRunFile(bytes);
}

/** A run whose servers begin with data needs a file: no text has room for the data. */
export function runAsFile(content: RunFile): Blob {
  return new Blob([...writeRunFile(content)], { type: 'application/zip' });
}

/** `page`: the address of the lab without its fragment. */
export const runAsLink = async (text: string, page: string): Promise<string> =>
  `${page}#run=${await compressForLink(text)}`;

/** @throws InvalidRunLinkError, UnreadableRun */
export const runFromLetters = async (letters: string): Promise<SharedRun> =>
  runFromText({ text: await decompressFromLink(letters) });

/** The address of a file in a fragment, which another page of this browser holds; null: there is none. */
export const fileAddressIn = (fragment: string): string | null => {
  const address = decodeURIComponent(FILE_IN_LINK.exec(fragment)?.[1] ?? '');
  return address.startsWith(`blob:${location.origin}/`) ? address : null;
};

/** @throws Error for people */
export async function runFromAddress(address: string): Promise<SharedRun> {
  let file: Blob;
  try {
    file = await (await fetch(address)).blob();
  } catch (cause) {
    throw new UnreadableRun(
      'The page that had this data is closed. Take the data into the lab again from there, or open the file it was saved as.',
      { cause },
    );
  }
  return runFromText(await contentOfRunFile(file));
}
