/** Parses the timestamps of log lines, including those that lack a year or a whole date. Pure. */

/**
 * The part of the date that a timestamp lacks. Missing parts default to 1 January of
 * {@link PLACEHOLDER_YEAR}.
 */
export type MissingDate = 'none' | 'year' | 'date';

export interface Timestamp {
  /** The local time in milliseconds since 1970, parsed as if it were UTC. */
  readonly localMs: number;
  /** Minutes east of UTC; null if the timestamp has no time zone. */
  readonly zoneMinutes: number | null;
  readonly missing: MissingDate;
}

export interface FoundTimestamp extends Timestamp {
  /** The index after its last character. */
  readonly end: number;
}

/** A leap year, so that 29 February exists. */
export const PLACEHOLDER_YEAR = 2000;
export const MINUTE_MS = 60_000;
export const DAY_MS = 86_400_000;

const MONTHS = 'JanFebMarAprMayJunJulAugSepOctNovDec';
const MONTH = '(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)';
const TIME = String.raw`(\d\d):(\d\d):(\d\d)(?:[.,](\d{1,9}))?`;
const ZONE = String.raw`(?: ?(Z\b|UTC\b|GMT\b|[+-]\d\d:?\d\d\b|[+-]\d\d\b))?`;

/** ISO 8601 and its relatives: `2026-03-04 01:00:00,123`, `2026/03/04 01:00:00`. */
const NUMERIC = new RegExp(String.raw`(\d{4})[-/](\d\d)[-/](\d\d)[ T]${TIME}${ZONE}`, 'y');
/** log4j's `DATE`: `04 Mar 2026 01:00:00,123`. */
const DAY_FIRST = new RegExp(String.raw`(\d\d)[ -]${MONTH}[ -](\d{4}) ${TIME}${ZONE}`, 'y');
/** syslog and journalctl: `Mar  4 01:00:00`. */
const SYSLOG = new RegExp(String.raw`${MONTH} {1,2}(\d\d?) ${TIME}`, 'y');
/** logback's default, and Pulsar's: `01:00:00.123`. */
const TIME_ONLY = new RegExp(TIME, 'y');

/** Parses the timestamp at index `at`. Returns null if there is none. */
export function parseTimestamp(text: string, at: number): FoundTimestamp | null {
  let match = matchAt(NUMERIC, text, at);
  if (match !== null) {
    const dayMs = Date.UTC(Number(match[1]), Number(match[2]) - 1, Number(match[3]));
    return timestampOf(dayMs, match, 4, 'none');
  }
  match = matchAt(SYSLOG, text, at);
  if (match !== null) {
    const dayMs = Date.UTC(PLACEHOLDER_YEAR, monthIndex(match[1]), Number(match[2]));
    return timestampOf(dayMs, match, 3, 'year');
  }
  match = matchAt(TIME_ONLY, text, at);
  if (match !== null) return timestampOf(Date.UTC(PLACEHOLDER_YEAR, 0, 1), match, 1, 'date');
  match = matchAt(DAY_FIRST, text, at);
  if (match === null) return null;
  const dayMs = Date.UTC(Number(match[3]), monthIndex(match[2]), Number(match[1]));
  return timestampOf(dayMs, match, 4, 'none');
}

export const fromEpochMs = (epochMs: number): Timestamp => ({
  localMs: Math.floor(epochMs),
  zoneMinutes: 0,
  missing: 'none',
});

/** Converts a timestamp to milliseconds since 1970. One without a time zone is taken as UTC. */
export const toEpochMs = ({ localMs, zoneMinutes }: Timestamp): number =>
  localMs - (zoneMinutes ?? 0) * MINUTE_MS;

/** Rounds a duration to whole days. */
export const roundToDays = (ms: number): number => Math.round(ms / DAY_MS) * DAY_MS;

/** `hourGroup` is the index of the capture group for the hour. The other time fields follow it. */
function timestampOf(
  dayMs: number,
  match: RegExpExecArray,
  hourGroup: number,
  missing: MissingDate,
): FoundTimestamp {
  const minutes = Number(match[hourGroup]) * 60 + Number(match[hourGroup + 1]);
  const seconds = minutes * 60 + Number(match[hourGroup + 2]);
  const fraction = match[hourGroup + 3] ?? '000';
  const ms = Number(fraction.length === 3 ? fraction : fraction.padEnd(3, '0').slice(0, 3));
  const zone = match[hourGroup + 4];
  return {
    localMs: dayMs + seconds * 1000 + ms,
    zoneMinutes: zone === undefined ? null : parseZone(zone),
    missing,
    end: match.index + match[0].length,
  };
}

function parseZone(zone: string): number {
  if (!/^[+-]/.test(zone)) return 0;
  const minutes = Number(zone.slice(1, 3)) * 60 + (zone.length > 3 ? Number(zone.slice(-2)) : 0);
  return zone.startsWith('-') ? -minutes : minutes;
}

const monthIndex = (name = ''): number => MONTHS.indexOf(name) / 3;

/**
 * Matches a sticky `pattern` at index `at`. After a match, its `lastIndex` is the end of the match.
 */
export function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}
