/** The row of a tab that has closed or crashed: whether its server led, and whether a quorum remained. Pure. */

import { SUSPECT_ZXID } from '../../../../core/wire/ids.ts';
import { formatQuorum, formatTally } from '../../../../events/narration/index.ts';
import {
  type Entry,
  findJoinMs,
  readDeparture,
  type Timeline,
} from '../../../../events/model/index.ts';
import type { ClusterSnapshot } from '../../../snapshot/clusterSnapshot.ts';
import { canElect } from '../../../snapshot/reach.ts';
import { isMute } from '../../../snapshot/roomReports.ts';
import { isUp, sidsOf, type SnapshotServer } from '../../../snapshot/servers.ts';
import { snapshotBefore } from './momentBefore.ts';
import type { EventGroup } from './eventGroup.ts';

/** Null unless the entry is a departure. */
export function describeDeparture(
  timeline: Timeline,
  entry: Entry,
): Pick<EventGroup, 'subject' | 'text' | 'detail'> | null {
  const { event } = entry.record;
  const end = readDeparture(event);
  if (event.type !== 'presence' || end === null) return null;
  const [sid, before] = [Number(event.peer), snapshotBefore(timeline, entry)];
  // Before this tab joined, even the voters are only assumed.
  const isBeforeJoining = entry.atMs < (findJoinMs(timeline) ?? -Infinity);
  const hasLed = wasLeader(sid, before);
  const running = isBeforeJoining ? null : listRemaining(sid, before);
  const { membership } = before;
  const remaining = running && {
    count: membership.countVoters(sidsOf(running)),
    voterCount: membership.voterCount,
    isQuorum: membership.isQuorum(sidsOf(running)),
  };
  const texts = hasLed
    ? {
        closed: `Server ${sid}, the leader, was closed`,
        crashed: `Server ${sid}, the leader, crashed`,
      }
    : { closed: `Server ${sid} was closed`, crashed: `Server ${sid} crashed` };
  return {
    subject: { kind: 'departure', sid, end, wasLeader: hasLed, remaining },
    text: texts[end],
    detail: running === null ? '' : describeRemaining(running, before),
  };
}

/** A tab that is frozen or has no power has no links. Signalling brings it the seats, but not the events or the voters. */
const missesEvents = ({ servers }: ClusterSnapshot): boolean =>
  servers.some(({ isSelf, halt }) => isSelf && isMute(halt));

/** A leader can no longer commit once its followers have lost it, which may be recorded before its departure. */
function wasLeader(sid: number, before: ClusterSnapshot): boolean {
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
function listRemaining(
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

function describeRemaining(running: readonly SnapshotServer[], before: ClusterSnapshot): string {
  const { membership, picture } = before;
  const tally = formatTally(membership, sidsOf(running));
  if (!membership.isQuorum(sidsOf(running))) {
    const needed =
      membership.nextVoters === null ? membership.quorumSize : formatQuorum(membership);
    return `${tally} remained, and a quorum needs ${needed}.`;
  }
  if (!canElect(running, before)) return `${tally} remained, but links between them were cut.`;
  const voting = running.filter(({ sid }) => picture.seats.get(sid)?.zxid !== SUSPECT_ZXID);
  return canElect(voting, before)
    ? `${tally} remained, still a quorum.`
    : `${tally} remained, but a server with an empty disk may not vote.`;
}
