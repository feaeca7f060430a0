/** The row of a tab that has closed or crashed: whether its server led, and whether a quorum remained. Pure. */

import { SUSPECT_ZXID } from '../../../core/wire/ids.ts';
import { formatQuorum, formatTally } from '../words/quorumText.ts';
import type { Entry } from '../../model/timeline/causalOrder.ts';
import { findJoinMs } from '../../model/timeline/joinTime.ts';
import { readDeparture } from '../../model/timeline/departures.ts';
import type { Timeline } from '../../model/timeline/timeline.ts';
import type { ClusterSnapshot } from '../../model/snapshot/clusterSnapshot.ts';
import { canElect } from '../../model/snapshot/reach.ts';
import { sidsOf, type SnapshotServer } from '../../model/snapshot/servers.ts';
import { snapshotBefore } from '../../model/snapshot/momentBefore.ts';
import type { EventGroup } from './eventGroup.ts';
import { listRemaining, wasLeader } from '../../model/snapshot/departure.ts';

/** Describes a departure. Returns null for any other entry. */
export function describeDeparture(
  timeline: Timeline,
  entry: Entry,
): Pick<EventGroup, 'subject' | 'text' | 'detail'> | null {
  const { event } = entry.record;
  const end = readDeparture(event);
  if (event.type !== 'presence' || end === null) return null;
  const [sid, before] = [Number(event.peer), snapshotBefore(timeline, entry)];
  // Do not count the remaining voters for a departure before this tab joined. For that time, the
  // list of voters is only an assumption.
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
