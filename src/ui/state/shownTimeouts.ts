/** The timeouts that a cluster draws at the shown moment. */

import { findShownTimeout, type ServerView, type Timeout } from '../../events/model/index.ts';
import type { SessionId } from '../../core/wire/ids.ts';
import type { ClusterState } from './clusterState.svelte.ts';

/** The timeout of a server that waits for a silent leader, or of a new leader that waits for its supporters. */
export function getLeaderTimeout(cluster: ClusterState, server: ServerView): Timeout | undefined {
  if (cluster.focus?.hasTimeouts === false) return undefined;
  return findShownTimeout(server, cluster.snapshot, cluster.timeline) ?? undefined;
}

/**
 * The timeout after which the session expires if its client stays away. Undefined without a serving
 * leader: no session expires then, and a new leader restarts all timeouts.
 */
export function getSessionTimeout(cluster: ClusterState, id: SessionId): Timeout | undefined {
  if (cluster.focus?.hasTimeouts === false) return undefined;
  const timeout = cluster.picture.timeouts.ofSession(id);
  const hasLeader = cluster.servers.some(
    ({ state, picture, isLastKnown, isSynced }) =>
      !isLastKnown &&
      ((state === 'LEADING' && isSynced) || (state === null && picture?.serving === true)),
  );
  return timeout === null || !hasLeader ? undefined : cluster.timeline.localize(timeout);
}
