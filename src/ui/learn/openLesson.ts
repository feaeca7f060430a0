/** A lesson that was chosen, and the address that leads to it. */

import { compressForLink, decompressFromLink } from '../../lab/packedText.ts';
import { SHELF, type ShelfLesson } from './shelf.ts';

export interface OpenLesson {
  /** Null for a lesson that does not come with the page. */
  readonly id: string | null;
  readonly text: string;
}

const ID_IN_LINK = /[#&]lesson=([\w-]+)/;
/** Somebody's own lesson, as a whole. */
const TEXT_IN_LINK = /[#&]lesson-text=([^&]*)/;

export const hasLesson = (fragment: string): boolean =>
  ID_IN_LINK.test(fragment) || TEXT_IN_LINK.test(fragment);

export const lessonFragment = (id: string): string => `#lesson=${id}`;

export const ownLessonFragment = async (text: string): Promise<string> =>
  `#lesson-text=${await compressForLink(text)}`;

/** Null if the address names none, or one that is not here. @throws InvalidRunLinkError */
export async function lessonIn(fragment: string): Promise<OpenLesson | null> {
  const letters = TEXT_IN_LINK.exec(fragment)?.[1];
  if (letters !== undefined) return { id: null, text: await decompressFromLink(letters) };
  const wanted = ID_IN_LINK.exec(fragment)?.[1];
  return SHELF.find(({ id }) => id === wanted) ?? null;
}

/** What the list has after that lesson; null: it is the last. */
export function lessonAfter(id: string): ShelfLesson | null {
  return SHELF[SHELF.findIndex((lesson) => lesson.id === id) + 1] ?? null;
}
