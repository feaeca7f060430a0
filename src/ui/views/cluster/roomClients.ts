/**
 * Builds the pills for a room's clients: one with the number of sessions on each server, and one
 * for each session that is about to expire.
 */

import { sessionIdToString } from '../../../core/wire/ids.ts';
import { tryParseSessionId } from '../../../faults/sessionNames.ts';
import type { Member } from '../../../room/membership/admin.ts';
import type { ClusterState } from '../../state/clusterState.svelte.ts';
import type { SessionSource } from '../../state/roomSessions.ts';
import { hasClients, shortSessionText } from '../../state/sessionOwners.ts';
import type { ClientMark } from './types.ts';
import { getSessionTimeout } from '../../state/shownTimeouts.ts';

export function markClientCounts(
  members: readonly Member[],
  isLastKnown: (sid: number) => boolean = () => false,
): readonly ClientMark[] {
  return members.filter(hasClients).flatMap(({ sid, sessions, clientCount }) => {
    // Until a server has reported its sessions, only its number of client links is known.
    const count = sessions?.count ?? clientCount;
    if (count === 0) return [];
    return {
      id: String(sid),
      label: count === 1 ? '1 client' : `${count} clients`,
      server: Number(sid),
      isConnected: true,
      status: isLastKnown(Number(sid)) ? 'last known' : null,
      isFailed: false,
      messages: [],
    };
  });
}

/** The clients without a connection, among the sessions whose timeouts the leader reports. */
export function markDisconnectedClients(
  cluster: ClusterState,
  members: readonly Member[],
  sessions: Pick<SessionSource, 'owners' | 'holderOf'>,
): readonly ClientMark[] {
  // Sort the ids, because the leader's order changes with every ping and would move the pills.
  const ids = cluster.picture.timeouts.sessionIds.toSorted((one, other) => Number(one - other));
  return ids.flatMap((id) => {
    const server = sessions.owners.findLostServer(id, members, sessions.holderOf(id));
    const timeout = server === null ? undefined : getSessionTimeout(cluster, id);
    if (server === null || timeout === undefined) return [];
    return {
      id: sessionIdToString(id),
      label: shortSessionText(id),
      server,
      isConnected: false,
      status: 'disconnected',
      isFailed: true,
      timeout,
      messages: [],
    };
  });
}

/**
 * The pills for the sessions that a `cut` fault separates from all servers. That includes the
 * sessions of the room's own pages.
 */
export function markCutOffClients(cluster: ClusterState): readonly ClientMark[] {
  const names = cluster.picture.faults.flatMap((fault) =>
    fault.kind === 'cutOff' ? fault.client : [],
  );
  return [...new Set(names)].flatMap((name) => {
    const id = tryParseSessionId(name);
    const timeout = id === null ? undefined : getSessionTimeout(cluster, id);
    if (id === null || timeout === undefined) return [];
    // The top byte of a session's id is the server that created it.
    const server = Number(BigInt.asUintN(8, id >> 56n));
    return {
      id: name,
      label: 'Client',
      server,
      isConnected: false,
      status: 'cut off',
      isFailed: true,
      timeout,
      messages: [],
    };
  });
}
