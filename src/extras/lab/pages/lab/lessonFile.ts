/** Opens a lesson from a file. The whole text goes into the URL, so the lesson survives a reload and can be shared. */

import { compressForLink } from '../../packedText.ts';
import { fileText } from '../../../../ui/base/util/fileText.ts';
import { sizeText } from '../../../../ui/base/util/sizeText.ts';
import { learnUrl } from '../../../../ui/base/util/learnLinks.ts';

const MAX_FILE_BYTES = 1024 * 1024;

/**
 * Navigates to the lesson, from any page.
 * @throws Error with a message for the user
 */
export async function openLessonFile(file: Blob): Promise<void> {
  if (file.size > MAX_FILE_BYTES) {
    throw new Error(
      `This file has ${sizeText(file.size)}, but the limit for a lesson is ${sizeText(MAX_FILE_BYTES)}.`,
    );
  }
  const text = await fileText(new Uint8Array(await file.arrayBuffer()), MAX_FILE_BYTES);
  location.assign(learnUrl(`#lesson-text=${await compressForLink(text)}`));
}
