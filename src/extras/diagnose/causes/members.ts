/** Diagnoses duplicate server ids and member lists that differ. Pure. */

import type { Cause } from '../incident.ts';
import { createLineClue, createGeneralClue, formatLaneNames } from './clues.ts';
import { sampleEvenly, computeTimeSpan, groupBy } from './grouping.ts';
import { compareMemberLines } from './memberLines.ts';
import type { Occurrence, MergedLog } from './mergedLog.ts';

const UNIQUE_IDS =
  'Give every machine its own id in the file myid, and its own address in the matching server.N line.';
const DIFFERENT_LISTS = 'The servers have different lists of members.';
const SAME_LINES = 'Give every server the same server.N lines, and restart them one at a time.';

export function diagnoseDuplicateIds(log: MergedLog): readonly Cause[] {
  const byMyid = new Map<number, Occurrence[]>();
  for (const lane of log.startedLanes) {
    const [first] = log.entriesOf(lane);
    if (lane.myid === null || first === undefined) continue;
    // A standalone server does not use its id.
    if (log.of('started', lane).at(-1)?.event.isStandalone === true) continue;
    const firsts = byMyid.get(lane.myid) ?? [];
    byMyid.set(lane.myid, firsts);
    firsts.push(first);
  }
  const met = log.of('sameId');
  const doubled = [...byMyid].filter(([, firsts]) => firsts.length > 1);
  const causes = doubled.map(([myid, firsts]): Cause => ({
    kind: 'doubledId',
    // Certain only if the two servers are shown to be in one ensemble. The logs could also come
    // from two different ensembles.
    certainty: met.length > 0 || shareASession(firsts, log) ? 'certain' : 'likely',
    basis: 'loggedReason',
    title: `Two servers have the id ${log.formatMyid(myid)}.`,
    text: 'The other servers cannot tell these two apart, so they keep replacing the connection to one with the connection to the other.',
    remedy: UNIQUE_IDS,
    servers: firsts.map(({ lane }) => lane.server),
    span: computeTimeSpan([...firsts, ...met]),
    evidence: [
      ...firsts.map((each) => createLineClue(`This log has the id ${log.formatMyid(myid)}.`, each)),
      ...sampleEvenly(met).map((each) =>
        createLineClue('It is contacted by a server with its own id.', each),
      ),
    ],
    against: [],
  }));
  const [first] = met;
  if (causes.length > 0 || first === undefined) return causes;
  return [
    {
      kind: 'doubledId',
      certainty: 'likely',
      basis: 'loggedReason',
      title: `Another server has the same id as ${formatLaneNames([first.lane])}.`,
      text: 'It received a connection from a server with its own id. It may also have connected to itself, if another server.N line has its address.',
      remedy: UNIQUE_IDS,
      servers: [first.lane.server],
      span: computeTimeSpan(met),
      evidence: sampleEvenly(met).map((each) =>
        createLineClue('It is contacted by a server with its own id.', each),
      ),
      against: [],
    },
  ];
}

/**
 * Whether two of the servers logged the same session, which proves that they belong to one
 * ensemble.
 */
function shareASession(firsts: readonly Occurrence[], log: MergedLog): boolean {
  const opened = log
    .of('sessionOpened')
    .filter((each) => firsts.some(({ lane }) => lane === each.lane));
  return groupBy(opened, ({ event }) => event.sessionId).some((same) =>
    same.some(({ lane }) => lane !== same[0].lane),
  );
}

/**
 * Finds the servers that their peers called unknown only because they were about to be added.
 * ZooKeeper logs a waiting server only on the leader, so this looks for a later reconfiguration
 * that may have added the server.
 */
function findJoiners(log: MergedLog): ReadonlySet<bigint> {
  const lastUnknownMs = new Map(log.of('unknownPeer').map(({ event, atMs }) => [event.peer, atMs]));
  for (const { event, atMs } of log.of('learnerCame')) {
    const wasMember =
      event.role !== 'none' && atMs < (lastUnknownMs.get(event.learner) ?? -Infinity);
    if (wasMember) lastUnknownMs.delete(event.learner);
  }
  const joiners = [...lastUnknownMs].filter(([peer, unknownMs]) =>
    (log.members?.changes ?? []).some(
      ({ atMs, isKnown }) => atMs >= unknownMs && (!isKnown || !log.isOutsider(Number(peer), atMs)),
    ),
  );
  return new Set(joiners.map(([peer]) => peer));
}

export function diagnoseMemberLists(log: MergedLog): readonly Cause[] {
  // A server that joins, or has been removed or demoted, is expected to be unknown to the others.
  const memberships =
    log.members === null
      ? []
      : [log.members.initial, ...log.members.changes.map(({ membership }) => membership)];
  const joiners = findJoiners(log);
  const unknown = log
    .of('unknownPeer')
    .filter(({ event }) => !joiners.has(event.peer))
    .filter(
      ({ event, atMs }) =>
        !log.lacksVote(Number(event.peer), atMs) ||
        !memberships.some((each) => each.isVoter(event.peer)),
    );
  const differences = compareMemberLines(log);
  if (unknown.length === 0)
    return differences.length === 0 ? [] : [differingFiles(differences, log)];
  const lists = log.supportFiles.flatMap(({ parsed }) =>
    parsed.kind === 'configuration' && parsed.members.size > 0 ? [[...parsed.members.keys()]] : [],
  );
  const texts = new Set(
    lists.map((myids) =>
      myids
        .sort((a, b) => a - b)
        .map((myid) => log.formatMyid(myid))
        .join(', '),
    ),
  );
  const isConfirmed = unknown.some(({ event }) => {
    const listing = lists.filter((myids) => myids.includes(Number(event.peer)));
    return listing.length > 0 && listing.length < lists.length;
  });
  return [
    {
      kind: 'wrongMembers',
      certainty: isConfirmed ? 'certain' : 'likely',
      basis: 'loggedReason',
      title: DIFFERENT_LISTS,
      text: 'A server heard from an id that is not in its configuration. A server of another ensemble or a port scanner has the same effect.',
      remedy: SAME_LINES,
      servers: [...new Set(unknown.map(({ lane }) => lane.server))],
      span: computeTimeSpan(unknown),
      evidence: [
        ...sampleEvenly(unknown).map((each) =>
          createLineClue(
            `It hears from server ${log.formatMyid(each.event.peer)}, which is not in its list.`,
            each,
          ),
        ),
        ...(texts.size > 1
          ? [
              createGeneralClue(
                `The configurations name different servers: ${[...texts].join('; ')}.`,
              ),
            ]
          : differences),
      ],
      against: [],
    },
  ];
}

const differingFiles = (evidence: Cause['evidence'], log: MergedLog): Cause => ({
  kind: 'wrongMembers',
  // Not certain, because a file may have been edited after the incident, or may be an unused copy.
  certainty: 'likely',
  basis: 'loggedReason',
  title: DIFFERENT_LISTS,
  text: 'Their configuration files disagree, so they connect to the wrong peers or count different majorities.',
  remedy: SAME_LINES,
  servers: log.lanes.map(({ server }) => server),
  span: { fromMs: log.all[0]?.atMs ?? log.endMs, toMs: log.endMs },
  evidence,
  against: [],
});
