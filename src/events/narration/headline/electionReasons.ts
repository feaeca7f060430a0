/** What "Why?" says about an election, and about what made it unusual. Pure. */

import { SUSPECT_ZXID, type Zxid } from '../../../core/wire/ids.ts';
import { formatQuorum } from '../words/quorumText.ts';
import { joinSentences, serverList, serverListTitle } from '../words/sentence.ts';
import { type Election, listBetterLatecomers } from '../../model/elections/candidates.ts';
import { findPrevious } from '../../model/writes/logRuns.ts';
import type { ClusterSnapshot } from '../../model/snapshot/clusterSnapshot.ts';
import { sidsOf, type SnapshotServer } from '../../model/snapshot/servers.ts';

export function explainElection(
  leader: number,
  election: Election | null,
  snapshot: ClusterSnapshot,
): string {
  // Use the membership from the time of the election, because it may have changed afterwards.
  const won = election?.reasons.find(({ record }) => record.event.type === 'state');
  const membership = won?.membership ?? snapshot.membership;
  const quorum = formatQuorum(membership);
  if (membership.allVoters.length === 1)
    return 'A majority of one server is that server, so it elects itself.';
  if (election === null)
    return `A leader needs the votes of ${quorum}. This page has no record of the election that server ${leader} won.`;
  return joinSentences(
    `Server ${leader} won the votes of a quorum, at least ${quorum}.`,
    explainEpoch(election) ??
      explainLowerId(election, snapshot) ??
      'Servers vote for the candidate with the newest log, so that no committed write is lost.',
    explainSessions(election, snapshot),
    explainLatecomers(listBetterLatecomers(election), snapshot),
  );
}

function explainEpoch({ winner, candidates, decidedBy }: Election): string | null {
  const hasBeatenZxid = candidates.some(
    ({ zxid, peerEpoch }) => zxid > winner.zxid && peerEpoch < winner.peerEpoch,
  );
  return hasBeatenZxid && decidedBy !== null
    ? `A later epoch beats a higher zxid, because server ${winner.leader} had been in that epoch, which began with every committed write.`
    : null;
}

/** The candidates whose higher id did not help them against the winner's newer log. */
const listBeatenHigherIds = ({ winner, candidates }: Election): readonly number[] =>
  candidates
    .filter(({ peerEpoch }) => peerEpoch === winner.peerEpoch)
    .filter(({ leader, zxid }) => leader > winner.leader && zxid < winner.zxid)
    .map(({ leader }) => Number(leader));

export const hasBeatenHigherId = ({ facts: { election } }: SnapshotServer): boolean =>
  election !== null && listBeatenHigherIds(election).length > 0;

function explainLowerId(election: Election, { disabledRule }: ClusterSnapshot): string | null {
  const beaten = listBeatenHigherIds(election);
  return beaten.length === 0 || disabledRule !== null
    ? null
    : `It had a newer log than ${serverList(beaten)}, and the log counts before the id. An acknowledged write is on a majority, so every quorum includes a server that has it, and the newest log keeps it.`;
}

function explainSessions(
  { winner, runnerUp, decidedBy }: Election,
  { txnLogs, writes: { labels }, atMs }: ClusterSnapshot,
): string | null {
  if (decidedBy !== 'zxid' || runnerUp === null) return null;
  const runs = txnLogs.logs.get(Number(winner.leader))?.runs ?? [];
  let zxid: Zxid | null = winner.zxid;
  // Skip back over the session transactions that changed no znode. A closed session has a path only
  // if it deleted ephemeral znodes.
  while (
    zxid !== null &&
    zxid > runnerUp.zxid &&
    labels.isSession(zxid) &&
    !labels.find(zxid, atMs)?.path
  )
    zxid = findPrevious(runs, zxid);
  return zxid === runnerUp.zxid
    ? `The logs of ${serverList([winner.leader, runnerUp.leader])} differed only by sessions: opening or closing one is a transaction too, and takes a zxid.`
    : null;
}

/**
 * Explains why a better candidate follows the winner: it came too late for the election. `better`
 * lists the servers that would have won. Only those that are now following are named.
 */
export function explainLatecomers(
  better: readonly number[],
  { disabledRule, servers }: ClusterSnapshot,
): string | null {
  const sids = sidsOf(
    servers.filter(({ sid, state }) => better.includes(sid) && state === 'FOLLOWING'),
  );
  if (sids.length === 0 || disabledRule !== null) return null;
  const names = serverListTitle(sids);
  return sids.length === 1
    ? `${names} would have been a better candidate in the election, but came too late, and follows the leader that a quorum had already chosen.`
    : `${names} would have been better candidates in the election, but came too late, and follow the leader that a quorum had already chosen.`;
}

/** Explains that a partition keeps the former leader from a quorum. Returns null if that is not the case. */
export function explainSmallSide(
  { sid: former, condition }: SnapshotServer,
  { membership, reaches }: ClusterSnapshot,
): string | null {
  const side = membership.voters.filter((sid) => reaches(former, sid));
  return condition === 'running' && membership.isVoter(former) && !membership.isQuorum(side)
    ? `Server ${former} was the leader, but its side of the split has only ${side.length} of the ${membership.voterCount} voters, which is no quorum.`
    : null;
}

/** Explains why voters that have lost their data may not vote. Returns null if no such voter is running. */
export function explainEmptyDisks({ servers, picture }: ClusterSnapshot): string | null {
  const sids = sidsOf(
    servers.filter(
      ({ sid, kind, state, picture: own }) =>
        kind === 'participant' &&
        state === 'LOOKING' &&
        (own?.vote?.zxid ?? picture.seats.get(sid)?.zxid) === SUSPECT_ZXID,
    ),
  );
  if (sids.length === 0) return null;
  const names = serverListTitle(sids);
  return sids.length === 1
    ? `${names} runs, but may not vote: with its empty disk, it could help to elect a leader that lacks committed writes.`
    : `${names} run, but may not vote: with their empty disks, they could help to elect a leader that lacks committed writes.`;
}
