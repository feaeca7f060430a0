/** The headline with which a saved room opens. Pure. */

import { counted, type EventGroup, type HeadlineMessage } from '../../../events/narration/index.ts';
import { roughDurationText } from '../../base/util/timeText.ts';

/**
 * Whether a group is a fault that somebody caused. `kind` is not enough, because the fault's
 * effects, such as an expiry, have the same kind.
 */
const isFault = ({ kind, subject }: EventGroup): boolean =>
  kind === 'fault' &&
  (subject.kind === 'departure' || (subject.kind === 'command' && subject.command !== null));

/** `groups` are the rows of Events. */
export function summarizeRoom(groups: readonly EventGroup[], durationMs: number): HeadlineMessage {
  const lost = groups.flatMap(({ subject }) =>
    subject.kind === 'writes' ? subject.listed.filter(({ fate }) => fate.kind === 'lost') : [],
  );
  const counts = [
    [groups.filter(({ subject }) => subject.kind === 'election').length, 'election'],
    [groups.filter(isFault).length, 'fault'],
    [lost.length, 'lost write'],
  ] as const;
  const found = counts.flatMap(([count, noun]) => (count === 0 ? [] : counted(count, noun)));
  const duration = `${roughDurationText(durationMs)} in a ZooKeeper ensemble`;
  return {
    title: found.length === 0 ? `${duration}.` : `${duration}: ${found.join(', ')}.`,
    detail: 'Choose a row of Events to see its moment, or press Play.',
  };
}
