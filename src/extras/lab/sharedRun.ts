/**
 * Writes and reads the text of a shared run. An extra line gives the position on screen, and a checksum of the events
 * up to that position. With the checksum, another version of Tabkeeper can detect that it plays the run differently.
 * For example:
 *
 * `@1100.4 #842 here 9f3c2a11`
 */

import type { ProbeRecord } from '../../core/ports/probe.ts';
import { CRC32_START, crc32Finish, crc32Text } from '../../core/tree/crc32.ts';
import { recordToJson } from '../../events/recording/index.ts';
import { formatRun } from '../../inspect/runs/formatRun.ts';
import type { Disks, Run } from '../../inspect/runs/run.ts';
import { type RunPosition, Playback } from './playback.ts';
import { parseRun, checkRunLength } from './runText.ts';
import { normalizeSpacing } from './spacing.ts';

export interface SharedRun {
  readonly run: Run;
  /** Null if the text has no `here` line, as in a handwritten run. */
  readonly position: RunPosition | null;
  /** False if this build's events differ from the recorded checksum. */
  readonly isAsWritten: boolean;
}

/** Number of lines before the first command. */
const HEAD_COUNT = 2;
const HERE = /^@(\d+(?:\.\d+)?(?:e-?\d+)?) #(\d+) here(?: ([0-9a-f]{8}))?$/;

export function formatSharedRun(run: Run, position: RunPosition): string {
  const lines = formatRun(run).split('\n');
  const checksum = eventChecksum(run, position);
  const here = `@${position.timeMs} #${position.eventCount} here${checksum === null ? '' : ` ${checksum}`}`;
  lines.splice(HEAD_COUNT + position.commandCount, 0, here);
  return lines.join('\n');
}

/**
 * Parses a shared run and replays it to verify the checksum. `disks` is the data from the run's zip file, if it has
 * one.
 * @throws RunTextError with the line number and the problem
 */
export function parseSharedRun(text: string, disks?: Disks): SharedRun {
  const { run, position, checksum } = readSharedRun(text, disks);
  const played = position === null || checksum === undefined ? null : eventChecksum(run, position);
  return { run, position, isAsWritten: played === null || played === checksum };
}

interface ReadRun extends Pick<SharedRun, 'run' | 'position'> {
  /** The recorded checksum, if any. */
  readonly checksum: string | undefined;
}

/**
 * Parses the text without replaying the run.
 * @throws RunTextError
 */
export function readSharedRun(text: string, disks?: Disks): ReadRun {
  // A large log pasted by mistake would take seconds to scan.
  checkRunLength(text);
  const lines = text.split(/\r\n|\n|\r/).map(normalizeSpacing);
  const at = lines.findIndex((line) => HERE.test(line));
  const [, time = '', events = '', checksum] = HERE.exec(lines[at] ?? '') ?? [];
  if (at === -1) return { run: parseRun(text, disks), position: null, checksum };
  const run = parseRun(lines.with(at, '').join('\n'), disks);
  const commandCount = parseRun(lines.slice(0, at).join('\n'), disks).commands.length;
  return {
    run,
    position: { timeMs: Number(time), eventCount: Number(events), commandCount },
    checksum,
  };
}

/** Maximum number of events to checksum, less than a second of work. Later positions get no checksum. */
const MAX_CHECKSUM_EVENTS_COUNT = 50_000;

/**
 * Computes a checksum of the events up to `position`, which is the same in every browser. Returns null if that takes
 * more than {@link MAX_CHECKSUM_EVENTS_COUNT} events.
 */
function eventChecksum(run: Run, position: RunPosition): string | null {
  if (position.eventCount > MAX_CHECKSUM_EVENTS_COUNT) return null;
  let crc = CRC32_START;
  const playback = new Playback(run, {
    record: (record: ProbeRecord) => {
      crc = crc32Text(crc, JSON.stringify(recordToJson(record)));
    },
    client: () => {},
  });
  const isReached = playback.playTo(position, MAX_CHECKSUM_EVENTS_COUNT);
  return isReached ? crc32Finish(crc).toString(16).padStart(8, '0') : null;
}
