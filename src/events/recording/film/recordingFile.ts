/** The format of a saved recording: the built player, `src/recording-player.html`, with the data in one JSON element. Pure. */

import {
  anyText,
  flag,
  isObject,
  listOf,
  maybe,
  nonNegative,
  number,
  readOrNull,
  shape,
  variants,
} from '../../../core/wire/fieldCodec.ts';
import { tryParseJson } from '../../../core/base/json.ts';

/** The player's file name. The file is in the same folder as the app's pages. */
export const PLAYER_FILE = 'recording-player.html';

const FORMAT = 1;
/** Matches the opening tag of the player's empty data element. */
const DATA_ELEMENT = /<script id="recording" type="application\/json">(?=<\/script>)/;

/** The tab that saved a room's history to the file, and when it did so. */
export interface Saver {
  readonly self: number;
  /** When the history was saved, on the same clock as the events. */
  readonly timeMs: number;
  readonly wallTimeMs: number;
}

/**
 * A headline of a staged scene. It cannot be derived from the events, so only the tab that staged the scene can save
 * it.
 */
export interface SceneCaption {
  /** When the caption starts, on the same clock as the events. */
  readonly fromMs: number;
  readonly untilMs: number;
  readonly title: string;
  readonly detail?: string;
}

/** The data of a recording. Binary data is encoded as unpadded base64url. */
export type Recording =
  /** `past`: the parts from `writeSavedPast`. */
  | {
      readonly kind: 'room';
      readonly title: string;
      readonly saver: Saver;
      readonly hasValues: boolean;
      readonly past: readonly string[];
      /** Absent in older recordings. */
      readonly captions?: readonly SceneCaption[];
    }
  /** `film`: a failed test's film, compressed with gzip. */
  | { readonly kind: 'test'; readonly title: string; readonly film: string };

const recordingField = variants<'kind', Recording>('kind', {
  room: {
    title: anyText,
    saver: shape<Saver>({ self: nonNegative, timeMs: number, wallTimeMs: number }),
    hasValues: flag,
    past: listOf(anyText, Infinity),
    captions: maybe(
      listOf(
        shape<SceneCaption>({
          fromMs: number,
          untilMs: number,
          title: anyText,
          detail: maybe(anyText),
        }),
        Infinity,
      ),
    ),
  },
  test: { title: anyText, film: anyText },
});

/** @throws Error if `player` is another page, such as a network's sign-in page */
export function writeRecordingFile(player: string, recording: Recording): string {
  if (!DATA_ELEMENT.test(player)) throw new Error(`${PLAYER_FILE} is not Tabkeeper’s player.`);
  // Escape every `<`, so that user text such as `</script>` cannot close the element.
  const json = JSON.stringify({ recording: FORMAT, ...recording }).replaceAll('<', '\\u003c');
  return player.replace(DATA_ELEMENT, (start) => start + json);
}

export const DAMAGED = 'This recording is damaged or incomplete.';

/**
 * Parses the text of the data element.
 *
 * @throws Error with a message for the user if the text is empty or damaged
 */
export function readRecording(text: string): Recording {
  if (text === '') throw new Error('This is only the player. Choose Save a recording… in a room.');
  const json = tryParseJson(text);
  const isKnown = isObject(json) && json['recording'] === FORMAT;
  const recording = isKnown ? readOrNull(recordingField, json) : null;
  if (recording === null) throw new Error(DAMAGED);
  return recording;
}
