/** Tells a film from other dropped files, and reads it. */

import { type Film, readFilm } from '../../events/film/film.ts';
import type { FoundFile } from '../util/droppedFiles.ts';
import { beginningOf } from '../util/packedText.ts';
import { sizeText } from '../util/sizeText.ts';

/** More than the longest that a test saves, when it is unpacked. */
const MAX_FILM_LENGTH = 256 * 1024 * 1024;
/** The beginning of a film, or of events that were saved from the conversation. */
const BEGINNING = /^\uFEFF?\{"(film|sid)":/;

export async function isFilm(files: readonly FoundFile[]): Promise<boolean> {
  const [found] = files;
  if (found === undefined || files.length > 1) return false;
  try {
    return BEGINNING.test(await beginningOf(found.file, 1));
  } catch {
    // Reading the whole file later says what is wrong with it.
    return false;
  }
}

/** @throws Error for people */
export async function openFilm({ path, file }: FoundFile): Promise<Film> {
  const text = await beginningOf(file, MAX_FILM_LENGTH);
  if (text.length < MAX_FILM_LENGTH) return readFilm(text);
  throw new Error(`${path} has more than ${sizeText(MAX_FILM_LENGTH)} when unpacked.`);
}
