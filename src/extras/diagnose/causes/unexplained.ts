/** Finds the signs of trouble that neither a cause nor normal operation accounts for. Pure. */

import { quoteWarning, warningGroupKey } from '../factStore.ts';
import type { Cause, UnexplainedLines } from '../incident.ts';
import type { LogEventType } from '../logEvent.ts';
import { isHarmlessFlush } from './disks.ts';
import type { Maintenance } from './maintenance.ts';
import { groupBy, computeTimeSpan } from './grouping.ts';
import { type MergedLog, type Occurrence, toLineLocation } from './mergedLog.ts';
import { SpanIndex } from './timeSearch.ts';

/** How long after a failure an entry still counts as one of its effects. */
const AFTERMATH_MS = 30_000;
/** Event types that are harmless or always reported as a cause or an outage. */
const ACCOUNTED_FOR: ReadonlySet<LogEventType> = new Set([
  'clientLost',
  'syncReceived',
  'historyKept',
  'clientRefused',
  'failure',
  'diskFailed',
  'outOfMemory',
  'sameId',
  'unknownPeer',
  'tooLarge',
  'reconfigured',
  'reconfigRestart',
  'leaderSuggested',
  'tooManyConnections',
]);

/**
 * Returns the warnings, errors and losses of leadership that neither maintenance nor the server
 * failures in `causes` explain, in order of time.
 */
export function findUnexplained(
  log: MergedLog,
  maintenance: Maintenance,
  causes: readonly Cause[],
): readonly Occurrence[] {
  const aftermath = indexEffectPeriods(
    causes.filter(({ certainty }) => certainty !== 'possible'),
    log,
  );
  const recognized = log.all.filter(
    (each) =>
      (each.fact.warning !== null || each.event.type === 'leadershipEnded') &&
      !ACCOUNTED_FOR.has(each.event.type) &&
      !isHarmlessFlush(each, log) &&
      !aftermath.overlaps(each.atMs) &&
      !maintenance.explains(each),
  );
  return [...recognized, ...log.of('unrecognized')].sort((one, other) => one.atMs - other.atMs);
}

/** The periods in which an entry counts as an effect of one of the `causes`. */
export const indexEffectPeriods = (causes: readonly Cause[], log: MergedLog): SpanIndex =>
  new SpanIndex(
    causes.map(({ span }) => ({
      fromMs: span.fromMs - log.syncLimitMs,
      toMs: span.toMs + AFTERMATH_MS,
    })),
  );

export function groupWarnings(entries: readonly Occurrence[]): readonly UnexplainedLines[] {
  const warnings = entries.flatMap((each) => {
    const warning = quoteWarning(each.fact);
    return warning === null ? [] : [{ ...each, warning }];
  });
  return groupBy(warnings, ({ warning }) => warningGroupKey(warning))
    .map((group) => ({
      ...group[0].warning,
      count: group.reduce((sum, { fact }) => sum + fact.count, 0),
      servers: [...new Set(group.map(({ lane }) => lane.server))].sort((a, b) => a - b),
      span: computeTimeSpan(group),
      place: toLineLocation(group[0].fact),
    }))
    .sort(
      (one, other) =>
        Number(other.level === 'error') - Number(one.level === 'error') || other.count - one.count,
    );
}
