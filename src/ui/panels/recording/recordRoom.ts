/** Embeds a room's past in the player, which is fetched unless the page has its copy already. */

import {
  PLAYER_FILE,
  type SceneCaption,
  type Sliced,
  writeRecordingFile,
} from '../../../events/recording/index.ts';
import { type Timeline, writeSavedPast } from '../../../events/model/index.ts';
import { toBase64Url } from '../../../room/membership/invites/encoding.ts';
import { inSlices } from '../../base/scheduling/inSlices.ts';
import type { LongWork } from '../../base/scheduling/longWork.ts';
import { findFileCopy } from '../../base/util/fileCopies.ts';

interface Options {
  readonly title: string;
  readonly hasValues: boolean;
  /** By the events' clock. */
  readonly nowMs: number;
  readonly captions: readonly SceneCaption[];
}

/**
 * A request to a sleeping host hangs instead of failing, so it needs a timeout. This is long enough
 * to fetch the player on a slow link.
 */
const FETCH_TIMEOUT_MS = 30_000;

/** Resolves with the text of the file. Rejects with a message for the user, or when cancelled. */
export async function recordRoom(
  timeline: Timeline,
  { title, hasValues, nowMs, captions }: Options,
  work: LongWork,
): Promise<string> {
  const saver = { self: timeline.self, timeMs: nowMs, wallTimeMs: Date.now() };
  const past: string[] = [];
  function* encode(): Sliced<void> {
    for (const part of yield* writeSavedPast(timeline, hasValues)) {
      past.push(toBase64Url(part));
      yield;
    }
  }
  await inSlices(encode(), work, () => undefined);
  const player = await fetchPlayer();
  work.signal.throwIfAborted();
  return writeRecordingFile(player, { kind: 'room', title, saver, hasValues, past, captions });
}

async function fetchPlayer(): Promise<string> {
  const copy = findFileCopy(new URL(PLAYER_FILE, location.href));
  if (copy !== null) return copy.text();
  try {
    const response = await fetch(PLAYER_FILE, { signal: AbortSignal.timeout(FETCH_TIMEOUT_MS) });
    if (!response.ok) throw new Error(`HTTP status ${response.status}`);
    return await response.text();
  } catch (cause) {
    throw new Error(
      `The player could not be fetched from ${location.host}. Keep this tab open, and try again when that server answers.`,
      { cause },
    );
  }
}
