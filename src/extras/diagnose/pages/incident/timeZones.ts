/** Time zones as minutes east of UTC, for logs that state none. */

export const localZoneMinutes = (): number => -new Date().getTimezoneOffset();

/** `UTC`, `UTC+1`, `UTC-3:30` */
export function zoneText(minutes: number): string {
  if (minutes === 0) return 'UTC';
  const hours = Math.floor(Math.abs(minutes) / 60);
  const rest = Math.abs(minutes) % 60;
  return `UTC${minutes < 0 ? '-' : '+'}${hours}${rest === 0 ? '' : `:${rest}`}`;
}

/** From UTC-12 to UTC+14. */
export const WHOLE_HOUR_ZONES: readonly number[] = Array.from(
  { length: 27 },
  (_, index) => (index - 12) * 60,
);
