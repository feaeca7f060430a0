/** Recognises a film among dropped files, and reads it. */

import { type Film, readFilm } from '../../../events/recording/index.ts';
import type { FoundFile } from '../../base/util/droppedFiles.ts';
import { readTextPrefix } from '../../base/util/packedText.ts';
import { sizeText } from '../../base/util/sizeText.ts';

/** More than the largest film that a test saves, uncompressed. */
const MAX_FILM_LENGTH = 256 * 1024 * 1024;
/** The start of a film, or of events exported from the Messages tab. */
const FILM_START = /^\uFEFF?\{"(film|sid)":/;

export async function isFilm(files: readonly FoundFile[]): Promise<boolean> {
  const [found] = files;
  if (found === undefined || files.length > 1) return false;
  try {
    return FILM_START.test(await readTextPrefix(found.file, 1));
  } catch {
    // Ignore the error here: the view that reads the whole file reports it.
    return false;
  }
}

/** @throws Error with a message for the user */
export async function openFilm({ path, file }: FoundFile): Promise<Film> {
  const text = await readTextPrefix(file, MAX_FILM_LENGTH);
  if (text.length < MAX_FILM_LENGTH) return readFilm(text);
  throw new Error(`${path} is larger than ${sizeText(MAX_FILM_LENGTH)} uncompressed.`);
}
