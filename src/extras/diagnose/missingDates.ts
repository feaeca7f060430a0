/**
 * Infers the date or year missing from a log's timestamps, using collector timestamps, the order of
 * lines and other logs. Pure.
 */

import {
  DAY_MS,
  MINUTE_MS,
  type MissingDate,
  PLACEHOLDER_YEAR,
  type Timestamp,
  toEpochMs,
  roundToDays,
} from './timestamps.ts';

/** Every UTC offset is a multiple of this. */
const ZONE_STEP_MINUTES = 15;
const MAX_ZONE_MINUTES = 14 * 60;
/**
 * The end of daylight saving time sets a clock back by an hour. A larger step back means that the
 * next day has started.
 */
const MAX_STEP_BACK_MS = 90 * MINUTE_MS;
const PLACEHOLDER_YEAR_MS = 366 * DAY_MS;

/**
 * Fills in a record's missing date and time zone from the collector's timestamp for the same line.
 */
export function completeTimestamp(own: Timestamp, collected: Timestamp | null): Timestamp {
  if (collected === null) return own;
  let { localMs, zoneMinutes, missing } = own;
  if (missing === 'date') {
    localMs += roundToDays(collected.localMs - localMs);
    missing = collected.missing;
  }
  if (zoneMinutes === null && collected.zoneMinutes !== null) {
    const steps = Math.round((localMs - toEpochMs(collected)) / MINUTE_MS / ZONE_STEP_MINUTES);
    const minutes = steps * ZONE_STEP_MINUTES;
    // An impossible offset means that the line was collected long after it was written.
    if (Math.abs(minutes) <= MAX_ZONE_MINUTES) zoneMinutes = minutes;
  }
  return { localMs, zoneMinutes, missing };
}

/**
 * Keeps a log's times increasing across midnight if they have no date, and across New Year if they
 * have no year.
 */
export class RolloverCounter {
  #previousMs: number | null = null;

  /** Returns milliseconds since 1970. */
  next(timestamp: Timestamp): number {
    let timeMs = toEpochMs(timestamp);
    if (timestamp.missing !== 'none' && this.#previousMs !== null) {
      const isDaily = timestamp.missing === 'date';
      const periodMs = isDaily ? DAY_MS : PLACEHOLDER_YEAR_MS;
      const earliestMs = this.#previousMs - (isDaily ? MAX_STEP_BACK_MS : periodMs / 2);
      timeMs += Math.ceil((earliestMs - timeMs) / periodMs) * periodMs;
    }
    this.#previousMs = timeMs;
    return timeMs;
  }
}

export interface DatedSpan {
  readonly path: string;
  readonly firstMs: number;
  readonly lastMs: number;
  readonly missingDate: MissingDate;
}

/**
 * Returns the shift that moves each log to its inferred date, in milliseconds (always whole days).
 * A log without dates gets the date in its file name, or else the day on which it overlaps most
 * with the latest dated log.
 */
export function inferDateShifts(logs: readonly DatedSpan[]): readonly number[] {
  const dated = logs.filter(({ missingDate }) => missingDate === 'none');
  const year = new Date(latest(dated)?.lastMs ?? Date.UTC(PLACEHOLDER_YEAR, 0)).getUTCFullYear();
  const yearReference = latest(dated) ?? logs.find((each) => each.missingDate === 'year');
  const known = logs.map((log) => {
    if (log.missingDate === 'none') return 0;
    if (log.missingDate === 'date') return shiftToFileName(log);
    return shiftToYear(log, year, yearReference);
  });
  const placed = logs.flatMap((log, at) => {
    const shiftMs = known[at] ?? null;
    return shiftMs === null ? [] : [shifted(log, shiftMs)];
  });
  const reference = latest(dated) ?? latest(placed) ?? logs[0];
  return logs.map((log, at) => known[at] ?? shiftToOverlap(log, reference ?? log));
}

function shiftToFileName({ path }: DatedSpan): number | null {
  const [, year, month, day] = /(20\d\d)-(0\d|1[0-2])-([0-3]\d)[^/]*$/.exec(path) ?? [];
  if (year === undefined) return null;
  return Date.UTC(Number(year), Number(month) - 1, Number(day)) - Date.UTC(PLACEHOLDER_YEAR, 0);
}

/** Tries the neighbouring years too, for logs around New Year. */
function shiftToYear(log: DatedSpan, year: number, reference: DatedSpan = log): number {
  const shifts = [year, year - 1, year + 1].map(
    (each) => new Date(log.firstMs).setUTCFullYear(each) - log.firstMs,
  );
  const distanceMs = (shiftMs: number): number => Math.abs(log.lastMs + shiftMs - reference.lastMs);
  return shifts.reduce((best, each) => (distanceMs(each) < distanceMs(best) ? each : best));
}

/**
 * Returns the shift, in whole days, that makes `log` overlap most with `reference`. Logs are
 * usually collected at the same time, so only shifts that put their ends close together are tried.
 */
function shiftToOverlap(log: DatedSpan, reference: DatedSpan): number {
  const nearestMs = roundToDays(reference.lastMs - log.lastMs);
  const overlapMs = (shiftMs: number): number =>
    Math.min(log.lastMs + shiftMs, reference.lastMs) -
    Math.max(log.firstMs + shiftMs, reference.firstMs);
  return [nearestMs, nearestMs - DAY_MS, nearestMs + DAY_MS].reduce((best, each) =>
    overlapMs(each) > overlapMs(best) ? each : best,
  );
}

const latest = (logs: readonly DatedSpan[]): DatedSpan | undefined =>
  logs.toSorted((one, other) => other.lastMs - one.lastMs)[0];

const shifted = (log: DatedSpan, shiftMs: number): DatedSpan => ({
  ...log,
  firstMs: log.firstMs + shiftMs,
  lastMs: log.lastMs + shiftMs,
});
