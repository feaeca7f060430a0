/** The countdown on a server's card, live and in a recording. Pure. */

import { findLeaderTimeout, type ServerView } from '../servers/serverViews.ts';
import type { Timeout } from '../servers/timeouts.ts';
import type { Timeline } from '../timeline/timeline.ts';
import type { ClusterSnapshot } from './clusterSnapshot.ts';
import { canElect } from './reach.ts';
import { isUp } from './servers.ts';

/** The timeout of a server that waits for a silent leader, or of a new leader that waits for its supporters. */
export function findShownTimeout(
  server: ServerView,
  snapshot: ClusterSnapshot,
  timeline: Timeline,
): Timeout | null {
  const { stalledLeader, servers, picture } = snapshot;
  if (
    stalledLeader?.sid === server.sid &&
    (stalledLeader.isOverdue || isHindered(server.sid, snapshot))
  )
    return stalledLeader;
  return timeline.localizeWait(findLeaderTimeout(server, servers, picture, timeline));
}

/** Whether a fault or an absence keeps the winner from its quorum. Otherwise it is only slow, as on a busy machine. */
function isHindered(winner: number, snapshot: ClusterSnapshot): boolean {
  const { servers, picture, situation } = snapshot;
  const { links, faults } = picture;
  const isOpen = (sid: number): boolean =>
    links.cable(winner, sid) === 'open' && links.cable(sid, winner) === 'open';
  const unhindered = servers.filter(
    (one) =>
      isUp(one) &&
      (one.sid === winner || isOpen(one.sid)) &&
      !faults.some(({ kind, server }) => kind === 'disk' && server === one.sid),
  );
  const hasWinner = unhindered.some(({ sid }) => sid === winner);
  return situation.kind === 'isolated' || !hasWinner || !canElect(unhindered, snapshot);
}
