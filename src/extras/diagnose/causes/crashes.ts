/**
 * Finds Tabkeeper servers that were killed and restarted. Tabkeeper logs every requested stop.
 * Apache ZooKeeper does not, so its restarts cannot be distinguished from crashes. Pure.
 */

import type { Cause } from '../incident.ts';
import type { ServerLane } from '../lanes.ts';
import { SIGNS_OF_RUNNING } from '../logIdentity.ts';
import { createGeneralClue, createLineClue } from './clues.ts';
import type { MergedLog, Occurrence } from './mergedLog.ts';
import type { Absence } from './restarts.ts';
import { indexEffectPeriods } from './unexplained.ts';

/** The last entry of a process that logged no reason for its end, and the next start. */
interface Crash {
  readonly last: Occurrence;
  readonly start: Occurrence;
}

/** Returns one cause for each crash, except for crashes within a `known` restart loop. */
export function diagnoseCrashes(
  log: MergedLog,
  absences: readonly Absence[],
  known: readonly Cause[],
): readonly Cause[] {
  const byStart = new Map(absences.map((absence) => [absence.start, absence]));
  return log.lanes.flatMap((lane) => {
    const loops = indexEffectPeriods(
      known.filter(({ kind, servers }) => kind === 'restartLoop' && servers.includes(lane.server)),
      log,
    );
    return findCrashes(lane, log)
      .filter(({ start }) => !loops.overlaps(start.atMs))
      .map((crash) => causeOf(crash, byStart.get(crash.start)));
  });
}

function findCrashes(lane: ServerLane, log: MergedLog): readonly Crash[] {
  const runs: Occurrence[][] = [[]];
  for (const each of log.entriesOf(lane)) {
    if (each.event.type === 'started') runs.push([]);
    runs.at(-1)?.push(each);
  }
  return runs.flatMap((run, at) => {
    const [start] = runs[at + 1] ?? [];
    const last = run.at(-1);
    if (start === undefined || last === undefined || run.some(isLoggedEnd)) return [];
    // Consider only Tabkeeper processes that finished starting. Before then, a server does not
    // handle signals, so even a requested stop looks like a crash. Only Tabkeeper's lines have an
    // `original`.
    if (!run.some((each) => isRunning(each) && each.fact.original !== undefined)) return [];
    // If the next start failed, do not report a crash. It may have failed because the earlier
    // process was still running.
    const outcome = runs[at + 1]?.find((each) => isRunning(each) || isLoggedEnd(each));
    return outcome?.event.type === 'failure' ? [] : { last, start };
  });
}

const isRunning = ({ event }: Occurrence): boolean => SIGNS_OF_RUNNING.has(event.type);

const isLoggedEnd = ({ event }: Occurrence): boolean =>
  event.type === 'failure'
    ? event.isFatal
    : event.type === 'shutDown' || event.type === 'outOfMemory';

function causeOf({ last, start }: Crash, absence: Absence | undefined): Cause {
  const { lane } = start;
  const noticed = absence?.noticed ?? null;
  const against = hasGap(lane, last.fact.timeMs, start.fact.timeMs)
    ? [createGeneralClue('The start is in another file, so lines before it may be missing.')]
    : [];
  return {
    kind: 'crashedServer',
    certainty: against.length === 0 ? 'likely' : 'possible',
    basis: 'guess',
    title: `${lane.name} stopped without a request, and was started again.`,
    text: 'Tabkeeper logs every requested stop, so it was killed or its machine went down.',
    remedy: 'Look up the exit reason with kubectl describe pod, journalctl or dmesg.',
    servers: [lane.server],
    span: { fromMs: absence?.fromMs ?? start.atMs, toMs: absence?.toMs ?? start.atMs },
    evidence: [
      createLineClue(`${lane.name} logs no stop after this line.`, last),
      ...(noticed === null ? [] : [createLineClue(`${noticed.lane.name} loses it.`, noticed)]),
      createLineClue(`${lane.name} starts again.`, start),
    ],
    against,
  };
}

/**
 * Whether lines may be missing: a log file starts in this period, on the server's own clock, and
 * does not overlap the previous file.
 */
const hasGap = ({ parts }: ServerLane, fromMs: number, toMs: number): boolean =>
  parts.some(
    ({ source: { firstMs } }, at) =>
      firstMs > fromMs && firstMs <= toMs && firstMs > (parts[at - 1]?.source.lastMs ?? Infinity),
  );
