/** Unpacks the data of a saved recording. */

import {
  DAMAGED,
  type Film,
  readRecording,
  type SceneCaption,
} from '../../../events/recording/index.ts';
import { openSavedPast, type Timeline } from '../../../events/model/index.ts';
import { BY_TEST } from '../../../events/narration/index.ts';
import { fromBase64Url } from '../../../room/membership/invites/encoding.ts';
import { openFilm } from './filmFiles.ts';

export interface SavedRoom {
  readonly kind: 'room';
  readonly title: string;
  readonly timeline: Timeline;
  readonly hasValues: boolean;
  readonly savedWallMs: number;
  readonly captions: readonly SceneCaption[];
}

interface SavedTest {
  readonly kind: 'test';
  readonly title: string;
  readonly film: Film;
}

/** @throws Error with a message for the reader */
export async function openRecording(data: string): Promise<SavedRoom | SavedTest> {
  const recording = readRecording(data);
  const { kind, title } = recording;
  if (kind === 'test') {
    const path = 'This recording';
    const film = await openFilm({ path, file: new File([decode(recording.film)], path) });
    return { kind, title, film: withFaultsByTest(film) };
  }
  const { past, saver, hasValues, captions = [] } = recording;
  const timeline = openSavedPast(past.map(decode), saver);
  if (timeline === null) throw new Error(DAMAGED);
  return { kind, title, timeline, hasValues, savedWallMs: saver.wallTimeMs, captions };
}

function decode(text: string): Uint8Array<ArrayBuffer> {
  const bytes = fromBase64Url(text);
  if (bytes === null) throw new Error(DAMAGED);
  return bytes.slice();
}

/**
 * Attributes every fault to the test. The narration would otherwise say "You", and the reader of a
 * saved recording did not cause the faults.
 */
const withFaultsByTest = (film: Film): Film => ({
  ...film,
  records: film.records.map((record) =>
    record.event.type === 'deed' && record.event.by !== undefined
      ? { ...record, event: { ...record.event, by: BY_TEST } }
      : record,
  ),
});
