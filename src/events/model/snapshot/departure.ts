/** What a cluster was like when a tab left: whether its server led, and which voters remained. Pure. */

import type { ClusterSnapshot } from './clusterSnapshot.ts';
import { isMute } from './liveReports.ts';
import { isUp, type SnapshotServer } from './servers.ts';

/** A tab that is frozen or has no power has no links. Signalling brings it the seats, but not the events or the voters. */
const missesEvents = ({ servers }: ClusterSnapshot): boolean =>
  servers.some(({ isSelf, halt }) => isSelf && isMute(halt));

/** A leader can no longer commit once its followers have lost it, which may be recorded before its departure. */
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
  // A tab that was frozen learns only from the seat that a leader has stopped or stepped down.
  if (seat?.presence === 'here' && seat.state === null && seat.logEnd !== undefined) return false;
  const role = seat?.state ?? server.state ?? picture.lastRoles.get(sid)?.state;
  const isLeading = (role ?? 'LEADING') === 'LEADING';
  return (
    picture.facts.lastLeader === sid && hasLed && isLeading && !hasStopped && departure === null
  );
}

/** Another tab can report a departure before this one does. */
const hasLeft = ({ facts }: SnapshotServer): boolean =>
  facts.departure !== null && !facts.hasReturned;

/** Null if the server had no vote, or this tab does not know about all voters. */
export function listRemaining(
  departed: number,
  before: ClusterSnapshot,
): readonly SnapshotServer[] | null {
  const { membership, servers, picture } = before;
  const voters = membership.allVoters;
  const others = servers.filter(({ sid }) => sid !== departed && voters.includes(sid));
  const isUnknown = ({ condition }: SnapshotServer): boolean =>
    condition === 'unknown' || condition === 'unreachable';
  // A tab that was frozen learns of new voters only from the seats.
  const hasMissedChange = [...picture.seats].some(
    ([sid, { kind }]) => (kind === 'participant') !== membership.isVoter(sid),
  );
  if (missesEvents(before) || hasMissedChange) return null;
  if (!voters.includes(departed) || others.some(isUnknown)) return null;
  return others.filter((server) => isUp(server) && !hasLeft(server));
}
