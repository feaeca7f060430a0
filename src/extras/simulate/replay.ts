/** The text form of a schedule, as in `v1 seed 7; reverseChildren; lostReply Alice create#2; pause Bob 1500ms for 20000ms`. */

import { shorten } from './formatValue.ts';
import type { Schedule, ScheduledFault } from './results.ts';
import { FAULT_KINDS, MAX_SEED } from './schedules.ts';

/** The version of the text form. Raise it whenever the same text would describe a different run. */
const VERSION = 1;
const MAX_FAULT_COUNT = 100;

export const REVERSE_CHILDREN = 'reverseChildren';

const HEAD = /^v(\d+) seed (\d+)$/;
const FAULT = /^(\w+) (\S+) (?:(\w+)#([1-9]\d{0,8})|(\d{1,8})ms)(?: for (\d{1,6})ms)?$/;

export const formatReplay = ({ seed, faults, reverseChildren }: Schedule): string =>
  [
    `v${VERSION} seed ${seed}`,
    ...(reverseChildren === true ? [REVERSE_CHILDREN] : []),
    ...faults.map(formatScheduledFault),
  ].join('; ');

export function formatScheduledFault({ kind, client, at, durationMs }: ScheduledFault): string {
  const moment = 'method' in at ? `${at.method}#${at.count}` : `${at.timeMs}ms`;
  return `${kind} ${client} ${moment}${durationMs === 0 ? '' : ` for ${durationMs}ms`}`;
}

/** @throws TypeError with a message for the user */
export function parseReplay(text: string): Schedule {
  const [head = '', ...entries] = text.split(';').map((part) => part.trim().replace(/\s+/g, ' '));
  const faults = entries.filter((entry) => entry !== REVERSE_CHILDREN);
  const [, version, seed] = HEAD.exec(head) ?? [];
  if (seed === undefined || Number(seed) > MAX_SEED) throw unreadable(head);
  if (Number(version) !== VERSION) {
    throw new TypeError(
      'The option replay comes from another version of Tabkeeper. Remove it to search again.',
    );
  }
  if (faults.length > MAX_FAULT_COUNT) {
    throw new TypeError(`The option replay has more than ${MAX_FAULT_COUNT} faults.`);
  }
  return {
    seed: Number(seed),
    faults: faults.map(parseFault),
    ...(faults.length < entries.length && { reverseChildren: true }),
  };
}

function parseFault(text: string): ScheduledFault {
  const [, name, client, method, count, timeMs, durationMs = 0] = FAULT.exec(text) ?? [];
  const kind = FAULT_KINDS.find((each) => each === name);
  if (kind === undefined || client === undefined) throw unreadable(text);
  const at = method === undefined ? { timeMs: Number(timeMs) } : { method, count: Number(count) };
  return { kind, client, at, durationMs: Number(durationMs) };
}

const unreadable = (part: string): TypeError =>
  new TypeError(
    `The option replay cannot be read at "${shorten(part, 60)}". Copy the whole value from the failure's message.`,
  );
