/**
 * Running every seed takes minutes, so tests run a different part each day. `SIM_DAYS_AHEAD=1` selects tomorrow's.
 */

const DAY_MS = 86_400_000;
const today = Math.floor(Date.now() / DAY_MS) + Number(process.env['SIM_DAYS_AHEAD'] ?? 0);

/** Today's part of the seeds from 1 to `count`. All get their turn in `dayCount` days, which must divide `count`. */
export function dailySeeds(count: number, dayCount = 4): readonly number[] {
  const length = count / dayCount;
  const first = (today % dayCount) * length + 1;
  return Array.from({ length }, (_, index) => first + index);
}
