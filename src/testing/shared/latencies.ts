/** Finds out from a test's faults when `slowClient` delayed a session. Pure. */

import type { SessionId } from '../../core/wire/ids.ts';
import { isClientDelay } from '../../faults/fault.ts';
import { tryParseSessionId } from '../../faults/sessionNames.ts';
import type { HistoryEntry } from './testHistory.ts';

/** The delay of `slowClient` in each direction, if it has applied to the session throughout that time. Otherwise 0. */
export type FindLatencyMs = (session: SessionId, fromMs: number, toMs: number) => number;

export function findLatencies(history: readonly HistoryEntry[]): FindLatencyMs {
  const periods: { session: SessionId | null; latencyMs: number; fromMs: number; toMs: number }[] =
    [];
  for (const { command, timeMs } of history) {
    if (command === undefined || (command.verb !== 'heal' && !isClientDelay(command))) continue;
    const session = isClientDelay(command) ? tryParseSessionId(command.client) : null;
    for (const period of periods) {
      if (command.verb === 'heal' || period.session === session)
        period.toMs = Math.min(period.toMs, timeMs);
    }
    if (command.verb === 'slowClient')
      periods.push({ session, latencyMs: command.latencyMs, fromMs: timeMs, toMs: Infinity });
  }
  const bySession = Map.groupBy(periods, ({ session }) => session);
  return (session, fromMs, toMs) =>
    bySession.get(session)?.find((period) => period.fromMs <= fromMs && period.toMs >= toMs)
      ?.latencyMs ?? 0;
}
