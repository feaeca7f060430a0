/** Formats dates and averages the way ZooKeeper's four-letter words print them. */

import type { Clock } from '../ports/clock.ts';

const DAYS = ['Thu', 'Fri', 'Sat', 'Sun', 'Mon', 'Tue', 'Wed'];
const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
const DAY_MS = 86_400_000;

/**
 * Formats a time of `clock.now()` as Java prints a `Date` in UTC: `Mon Nov 23 04:42:37 UTC 2026`.
 */
export function formatJavaDate(clock: Clock, timeMs: number): string {
  const wallTimeMs = clock.wallTime() + Math.round(timeMs - clock.now());
  const dayCount = Math.floor(wallTimeMs / DAY_MS);
  const { year, month, day } = civilDate(dayCount);
  const timeOfDayMs = wallTimeMs - dayCount * DAY_MS;
  const pad2 = (value: number): string => String(Math.floor(value)).padStart(2, '0');
  const time = `${pad2(timeOfDayMs / 3_600_000)}:${pad2((timeOfDayMs / 60_000) % 60)}:${pad2((timeOfDayMs / 1000) % 60)}`;
  return `${DAYS[dayCount % 7] ?? ''} ${MONTHS[month] ?? ''} ${pad2(day)} ${time} UTC ${year}`;
}

/** The date `dayCount` days after 1 January 1970; `month` counts from 0. */
function civilDate(dayCount: number): { year: number; month: number; day: number } {
  let year = 1970;
  let rest = dayCount;
  while (rest >= daysOfYear(year)) {
    rest -= daysOfYear(year);
    year += 1;
  }
  let month = 0;
  while (rest >= daysOfMonth(year, month)) {
    rest -= daysOfMonth(year, month);
    month += 1;
  }
  return { year, month, day: rest + 1 };
}

const isLeap = (year: number): boolean => year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
const daysOfYear = (year: number): number => (isLeap(year) ? 366 : 365);

function daysOfMonth(year: number, month: number): number {
  if (month === 1) return isLeap(year) ? 29 : 28;
  return [3, 5, 8, 10].includes(month) ? 30 : 31;
}

/** A number that is printed as a Java double, with at most four decimals: `0.0`, `4.1429`. */
export class JavaDouble {
  readonly value: number;

  constructor(value: number) {
    this.value = Number.isInteger(value) ? value : Math.round(value * 10_000) / 10_000;
  }

  toString(): string {
    return Number.isInteger(this.value) ? `${this.value}.0` : String(this.value);
  }
}
