/** Times as the page prints them. Always in 24 hours, so that they line up in lists. Pure. */

const twoDigits = (value: number): string => String(value).padStart(2, '0');

/** `19:21:53` in the reader's own time zone. */
export function timeOfDay(wallTimeMs: number): string {
  const date = new Date(wallTimeMs);
  return `${twoDigits(date.getHours())}:${twoDigits(date.getMinutes())}:${twoDigits(date.getSeconds())}`;
}

/** `2026-11-26 19:21:53`: short, and in an order that sorts. */
export function dateAndTime(wallTimeMs: number): string {
  const date = new Date(wallTimeMs);
  const day = [date.getFullYear(), twoDigits(date.getMonth() + 1), twoDigits(date.getDate())].join(
    '-',
  );
  return `${day} ${timeOfDay(wallTimeMs)}`;
}

/** `19:21:53.613` */
export function preciseTimeOfDay(wallTimeMs: number): string {
  const milliseconds = String(Math.floor(wallTimeMs) % 1000).padStart(3, '0');
  return `${timeOfDay(wallTimeMs)}.${milliseconds}`;
}

/** A virtual time: `8.66 ms`, `1.204 s`, `3 min 20.5 s`. */
export function virtualTimeText(timeMs: number): string {
  // Round before choosing the unit, or 59.96 s would become "60.0 s".
  if (Math.round(100 * timeMs) < 100_000) return `${timeMs.toFixed(2)} ms`;
  if (Math.round(timeMs) < 60_000) return `${(timeMs / 1_000).toFixed(3)} s`;
  const tenths = Math.round(timeMs / 100);
  return `${Math.floor(tenths / 600)} min ${((tenths % 600) / 10).toFixed(1)} s`;
}

/** `350 ms ago`, `18 s ago`, `3 min ago` */
export const agoText = (agoMs: number): string => `${roughDurationText(agoMs)} ago`;

/** In whole units: `40 ms`, `90 s`, `5 min`, `3 h`. */
export function roughDurationText(durationMs: number): string {
  if (durationMs < 1_000) return `${Math.max(1, Math.round(durationMs))} ms`;
  const seconds = Math.round(durationMs / 1_000);
  if (seconds < 120) return `${seconds} s`;
  const minutes = Math.round(seconds / 60);
  return minutes < 120 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
}

/** How long a step of a replay stays on screen, so that its text can be read. */
export const readingMs = (text: string): number => 1_000 + 250 * text.trim().split(' ').length;
