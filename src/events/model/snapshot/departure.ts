/** What a cluster was like when a tab left: whether its server led, and which voters remained. Pure. */

import type { ClusterSnapshot } from './clusterSnapshot.ts';
import { isMute } from './liveReports.ts';
import { isUp, type SnapshotServer } from './servers.ts';

/**
 * Whether this tab is missing events. A frozen or powered-off tab has no peer links. It still gets the seats through
 * signalling, but not the events or the voters.
 */
const missesEvents = ({ servers }: ClusterSnapshot): boolean =>
  servers.some(({ isSelf, halt }) => isSelf && isMute(halt));

/**
 * Whether the server was the leader when it left. `before.leader` alone is not enough: the followers' loss of their
 * leader may be recorded before its departure, and the snapshot then has no leader that can commit.
 */
export function wasLeader(sid: number, before: ClusterSnapshot): boolean {
  const { leader, servers, picture } = before;
  const seat = picture.seats.get(sid);
  if (missesEvents(before) && seat?.state !== 'LEADING') return false;
  if (leader !== null) return leader.sid === sid;
  const server = servers.find((each) => each.sid === sid);
  if (server === undefined || server.halt !== null || server.condition === 'unreachable')
    return false;
  const { state, isSynced, hasStopped, departure } = server.facts;
  // In a tab that has opened since the election, only the followers' events may name the leader.
  const isFollowed = servers.some((each) => each.serving && each.facts.leader === sid);
  const hasLed = state === null ? isFollowed : state === 'LEADING' && isSynced;
  // The seat shows that this server has stopped. A tab that was frozen missed the events, and
  // learns of that only from the seat.
  if (seat?.presence === 'here' && seat.state === null && seat.logEnd !== undefined) return false;
  const role = seat?.state ?? server.state ?? picture.lastRoles.get(sid)?.state;
  const isLeading = (role ?? 'LEADING') === 'LEADING';
  return (
    picture.facts.lastLeader === sid && hasLed && isLeading && !hasStopped && departure === null
  );
}

/** Whether the server's departure is already known. Another tab can report a departure before this tab does. */
const hasLeft = ({ facts }: SnapshotServer): boolean =>
  facts.departure !== null && !facts.hasReturned;

/**
 * Returns the voters still running after `departed` left. Returns null if it was not a voter, or if this tab does not
 * know about all voters.
 */
export function listRemaining(
  departed: number,
  before: ClusterSnapshot,
): readonly SnapshotServer[] | null {
  const { membership, servers, picture } = before;
  const voters = membership.allVoters;
  const others = servers.filter(({ sid }) => sid !== departed && voters.includes(sid));
  const isUnknown = ({ condition }: SnapshotServer): boolean =>
    condition === 'unknown' || condition === 'unreachable';
  // If the seats disagree with the known voters, this tab has missed a change of voters, as a
  // frozen tab does.
  const hasMissedChange = [...picture.seats].some(
    ([sid, { kind }]) => (kind === 'participant') !== membership.isVoter(sid),
  );
  if (missesEvents(before) || hasMissedChange) return null;
  if (!voters.includes(departed) || others.some(isUnknown)) return null;
  return others.filter((server) => isUp(server) && !hasLeft(server));
}
