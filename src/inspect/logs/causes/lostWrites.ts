/** Diagnoses a standalone server that joined an ensemble whose leader lacked its data. Pure. */

import { epochOf, type Zxid, zxidToString } from '../../../core/wire/ids.ts';
import type { Cause } from '../incident.ts';
import { createLineClue } from './clues.ts';
import { computeTimeSpan } from './grouping.ts';
import type { MergedLog, Occurrence } from './mergedLog.ts';
import { findLastAtOrBefore, firstBetween } from './timeSearch.ts';

interface Election {
  readonly entry: Occurrence;
  /** The last zxid of its winner. */
  readonly zxid: Zxid;
}

export function diagnoseReplacedData(log: MergedLog): readonly Cause[] {
  const elections = listElections(log);
  return log.lanes.flatMap((lane): readonly Cause[] => {
    // Only a standalone server writes in epoch 0, and it commits whatever it has logged.
    const start = log
      .of('electionStarted', lane)
      .findLast(({ event: { zxid } }) => zxid > 0n && epochOf(zxid) === 0n);
    const sync = start && firstBetween(log.of('syncReceived', lane), start.atMs);
    if (start === undefined || sync === undefined || sync.event.sync === 'DIFF') return [];
    const election = elections.findLast(({ entry }) => entry.atMs <= sync.atMs);
    if (election === undefined || election.zxid >= start.event.zxid) return [];
    const [had, elected] = [start.event.zxid, election.zxid].map(zxidToString);
    return [
      {
        kind: 'lostData',
        certainty: 'certain',
        title: `${lane.name} lost its data to a leader that was elected without it.`,
        text: 'It had run standalone. The new servers were a majority, and elected a leader before it joined. That leader then replaced its tree.',
        remedy:
          'Stop all servers, and back up this one’s data directories before a purge: ZooKeeper leaves the old files in version-2, and Tabkeeper moves them to replaced-1. Restore only those, empty the new servers, and start this server with just one of them.',
        servers: [lane.server],
        span: computeTimeSpan([start, sync]),
        evidence: [
          createLineClue(`A leader is elected with zxid ${elected}.`, election.entry),
          createLineClue(`${lane.name} has zxid ${had}.`, start),
          createLineClue(`${lane.name} takes the leader’s data (${sync.event.sync}).`, sync),
        ].sort((one, other) => (one.atMs ?? 0) - (other.atMs ?? 0)),
        against: [],
      },
    ];
  });
}

/** The elections that were won in epoch 0, from a winner's own log or its replies to others. Later leaders inherit its data. */
function listElections(log: MergedLog): readonly Election[] {
  const replies = log
    .of('vote')
    .flatMap((entry) =>
      entry.event.state === 'LEADING' ? { entry, zxid: entry.event.vote.zxid } : [],
    );
  const wins = log.of('state').flatMap((entry) => {
    const start = findLastAtOrBefore(log.of('electionStarted', entry.lane), entry.atMs);
    return entry.event.state === 'LEADING' && start !== undefined
      ? { entry, zxid: start.event.zxid }
      : [];
  });
  return [...replies, ...wins]
    .filter(({ zxid }) => zxid >= 0n && epochOf(zxid) === 0n)
    .sort((one, other) => one.entry.atMs - other.entry.atMs);
}
