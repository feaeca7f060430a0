/** Diagnoses servers that served side by side without forming one ensemble. Pure. */

import type { Cause } from '../incident.ts';
import { capitalized, createLineClue, formatLaneNames, formatMyids } from './clues.ts';
import { computeTimeSpan, groupBy, sampleEvenly } from './grouping.ts';
import type { MergedLog, Occurrence } from './mergedLog.ts';
import type { Availability } from './outages.ts';
import { between, findLastAtOrBefore, firstBetween } from './timeSearch.ts';
import { findTwoLeaders, IDLE_MS } from './twoLeaders.ts';

const EFFECT =
  'Each side accepts writes that the other never sees. This is harmless only if the logs are from separate installations.';
const REMEDY =
  'Back up every data directory and decide whose data to keep, because it cannot be merged. Stop all servers, give each the same server.N lines and a copy of that version-2 directory, and start them again.';

export const diagnoseSplitEnsemble = (
  log: MergedLog,
  availability: Availability,
): readonly Cause[] => [...diagnoseStandalone(log, availability), ...diagnoseSeparateQuorums(log)];

function diagnoseStandalone(log: MergedLog, { served }: Availability): readonly Cause[] {
  const runs = log.of('started').flatMap((start) => {
    const { event, lane, atMs } = start;
    if (event.isStandalone !== true || !served.has(lane)) return [];
    const toMs = endOfRun(start, log);
    const hasNeighbour = log.startedLanes.some(
      (other) =>
        other !== lane &&
        (log.entriesOf(other)[0]?.atMs ?? Infinity) <= toMs &&
        log.endOf(other) + IDLE_MS >= atMs,
    );
    // Use the configuration files as evidence only for the server's last run. They may have been
    // edited after an earlier run.
    const isListed =
      toMs > log.endMs &&
      log.supportFiles.some(
        ({ parsed }) => parsed.kind === 'configuration' && parsed.voterCount > 1,
      );
    const dial = between(log.of('notReached'), atMs, toMs).find(
      (each) => Number(each.event.peer) === lane.myid,
    );
    return hasNeighbour || isListed ? [{ start, dial, toMs: Math.min(toMs, log.endMs) }] : [];
  });
  if (runs.length === 0) return [];
  const lanes = [...new Set(runs.map(({ start }) => start.lane))];
  return [
    {
      kind: 'splitEnsemble',
      certainty: runs.some(({ dial }) => dial !== undefined) ? 'certain' : 'likely',
      basis: 'loggedReason',
      title: capitalized(
        `${formatLaneNames(lanes)} ran standalone instead of joining an ensemble.`,
      ),
      text: `A server runs standalone if its zoo.cfg has fewer than two server.N lines. ${EFFECT}`,
      remedy: REMEDY,
      servers: lanes.map(({ server }) => server),
      span: computeTimeSpan(runs.flatMap(({ start, toMs }) => [start, { atMs: toMs }])),
      evidence: sampleEvenly(runs)
        .flatMap(({ start, dial }) => [
          createLineClue(`${start.lane.name} starts in standalone mode.`, start),
          ...(dial === undefined
            ? []
            : [
                createLineClue(
                  `${dial.lane.name} counts server ${log.formatMyid(dial.event.peer)} as a member.`,
                  dial,
                ),
              ]),
        ])
        .sort((one, other) => (one.atMs ?? 0) - (other.atMs ?? 0)),
      against: [],
    },
  ];
}

function diagnoseSeparateQuorums(log: MergedLog): readonly Cause[] {
  const pairs = findTwoLeaders(log);
  if (pairs.length === 0) return [];
  const sides = groupBy(pairs.flat(), ({ established }) => established)
    .map(([side]) => ({ ...side.established, quorum: side.quorum }))
    .sort((one, other) => one.atMs - other.atMs);
  const lanes = [...new Set(sides.map(({ lane }) => lane))];
  return [
    {
      kind: 'splitEnsemble',
      certainty: pairs.some((pair) => pair.every(({ isProven }) => isProven))
        ? 'certain'
        : 'likely',
      basis: 'loggedReason',
      title: capitalized(`${formatLaneNames(lanes)} led separate ensembles.`),
      text: `Each kept a quorum of its own for longer than syncLimit, so their server.N lines differ. ${EFFECT}`,
      remedy: REMEDY,
      servers: lanes.map(({ server }) => server),
      span: computeTimeSpan(sides),
      evidence: sampleEvenly(sides).map((each) =>
        createLineClue(
          `${each.lane.name} leads a quorum of ${formatMyids(each.quorum, log)}.`,
          each,
        ),
      ),
      against: [],
    },
  ];
}

/** Estimates when the process that logged this entry stopped running. */
function endOfRun({ lane, atMs }: Occurrence, log: MergedLog): number {
  const restart = firstBetween(log.of('started', lane), atMs + 1);
  const stop = firstBetween(log.of('shutDown', lane), atMs, restart?.atMs);
  if (stop !== undefined) return stop.atMs;
  if (restart === undefined) return log.endOf(lane) + IDLE_MS;
  return findLastAtOrBefore(log.entriesOf(lane), restart.atMs - 1)?.atMs ?? atMs;
}
