/** Diagnoses servers that served side by side without forming one ensemble. Pure. */

import type { Cause } from '../incident.ts';
import { capitalized, createLineClue, formatLaneNames, formatMyids } from './clues.ts';
import { computeTimeSpan, sampleEvenly } from './grouping.ts';
import type { MergedLog, Occurrence } from './mergedLog.ts';
import type { Availability } from './outages.ts';
import { between, findLastAtOrBefore, firstBetween } from './timeSearch.ts';

/** An idle server logs nothing, so it is taken to run for this long after its last line. */
const IDLE_MS = 10 * 60_000;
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
    const hasNeighbour = log.lanes.some(
      (other) =>
        other !== lane &&
        (log.entriesOf(other)[0]?.atMs ?? Infinity) <= toMs &&
        log.endOf(other) + IDLE_MS >= atMs,
    );
    // The configuration may have been edited since an earlier run.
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
                  `${dial.lane.name} counts server ${dial.event.peer} as a member.`,
                  dial,
                ),
              ]),
        ])
        .sort((one, other) => (one.atMs ?? 0) - (other.atMs ?? 0)),
      against: [],
    },
  ];
}

/** Any two quorums of one ensemble share a server, unless its members change. */
function diagnoseSeparateQuorums(log: MergedLog): readonly Cause[] {
  if (log.members !== null) return [];
  const quorums = log.of('established').filter(({ event }) => event.supporters.length > 0);
  const separate = new Set(
    quorums.flatMap((later, at) => {
      const earlier = quorums[at - 1];
      if (
        earlier === undefined ||
        earlier.lane === later.lane ||
        endOfRun(earlier, log) < later.atMs
      )
        return [];
      return earlier.event.supporters.some((sid) => later.event.supporters.includes(sid))
        ? []
        : [earlier, later];
    }),
  );
  if (separate.size === 0) return [];
  const entries = [...separate];
  const lanes = [...new Set(entries.map(({ lane }) => lane))];
  return [
    {
      kind: 'splitEnsemble',
      certainty: 'likely',
      title: capitalized(`${formatLaneNames(lanes)} led separate ensembles.`),
      text: `Their quorums have no server in common, so their server.N lines differ. ${EFFECT}`,
      remedy: REMEDY,
      servers: lanes.map(({ server }) => server),
      span: computeTimeSpan(entries),
      evidence: sampleEvenly(entries).map((each) =>
        createLineClue(
          `${each.lane.name} leads a quorum of ${formatMyids(each.event.supporters.map(Number))}.`,
          each,
        ),
      ),
      against: [],
    },
  ];
}

/** Until when the process that logged this entry is taken to have run. */
function endOfRun({ lane, atMs }: Occurrence, log: MergedLog): number {
  const restart = firstBetween(log.of('started', lane), atMs + 1);
  if (restart === undefined) return log.endOf(lane) + IDLE_MS;
  return findLastAtOrBefore(log.entriesOf(lane), restart.atMs - 1)?.atMs ?? atMs;
}
