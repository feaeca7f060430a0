/**
 * Saves a room's past for a file, and opens it again. The content is what a new tab would inherit, but it has no size
 * limits, it has the pings around faults, and its reader has no tab in the room. Pure.
 */

import { sid } from '../../../core/wire/ids.ts';
import { withoutValues } from '../../recording/index.ts';
import { Inheritance } from './inheritance.ts';
import { isRoomFault } from '../../recording/recordedFaults.ts';
import type { MaybeInherited } from '../../recording/past/witness.ts';
import { Membership } from '../../recording/membership.ts';
import { readPast } from '../../recording/past/pastCodec.ts';
import type { Saver } from '../../recording/film/recordingFile.ts';
import type { Sliced } from '../../recording/past/past.ts';
import { Timeline } from './timeline.ts';
import { writeTimeline } from './timelinePast.ts';

export const writeSavedPast = (
  timeline: Timeline,
  hasValues: boolean,
): Sliced<readonly Uint8Array[]> =>
  writeTimeline(timeline, hasValues ? (record) => record : withoutValues, true);

/** Builds a timeline from a saved past. Returns null if any part is invalid. */
export function openSavedPast(parts: readonly Uint8Array[], saver: Saver): Timeline | null {
  const past = finish(readPast(parts, Infinity));
  if (past === null) return null;
  const { self, timeMs, wallTimeMs } = saver;
  const timeline = new Timeline({
    self,
    membership: new Membership(past.voters),
    inheritance: new Inheritance(
      past.joinMs ?? -Infinity,
      past.thinnedUntilMs ?? -Infinity,
      past.lacksOlderTxns,
    ),
  });
  const add = (record: MaybeInherited, missedCount: number): void =>
    timeline.add({ sid: record.sid, records: [record], missedCount });
  for (const { record, witness, offsetMs, sleptMs, missedCount } of past.events) {
    // The narration says "You" for a fault recorded under the id of the server whose user caused it. The reader of a
    // file caused no fault, so record faults under id 0.
    const reporter = isRoomFault(record.event) ? sid(0) : record.sid;
    add({ ...record, sid: reporter, origin: { witness, offsetMs, sleptMs } }, missedCount);
  }
  // Add an empty command as the last event. The timeline needs an event from its own tab to convert
  // event times to the time of day.
  const event = { topic: 'room', type: 'deed', command: '' } as const;
  add({ sid: sid(self), timeMs, wallTimeMs, sequence: 1, event }, 0);
  return timeline;
}

function finish<Result>(work: Sliced<Result>): Result {
  for (;;) {
    const slice = work.next();
    if (slice.done === true) return slice.value;
  }
}
