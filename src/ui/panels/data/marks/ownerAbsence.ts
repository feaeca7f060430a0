/** Finds out whether the session of an ephemeral znode has lost its client, so that it will expire. Pure. */

import { MAX_LISTED_SESSION_COUNT } from '../../../../core/ports/serverStatus.ts';
import { type SessionId, sidOfSession } from '../../../../core/wire/ids.ts';
import { isInSync } from '../../../../events/model/index.ts';
import { VIEWER_ID } from '../../../../events/recording/index.ts';
import type { RoomSnapshot } from '../../../snapshot/roomSnapshot.ts';
import type { SessionSource } from '../../../state/roomSessions.ts';

/** `gone`: its tab has closed. `disconnected`: no server of the quorum hears its client, which may return. */
export type OwnerAbsence = 'gone' | 'disconnected';

/** Null if the owner is connected, or this tab cannot tell. */
export function findOwnerAbsence(
  id: SessionId,
  snapshot: RoomSnapshot,
  sessions: Pick<SessionSource, 'owners' | 'holderOf'>,
): OwnerAbsence | null {
  const { servers, room } = snapshot;
  const hasTab = (sid: number): boolean =>
    servers.some(
      (one) => one.sid === sid && !['closed', 'crashed', 'absent'].includes(one.presence),
    );
  const owner = sessions.owners.of(id);
  const holder = sessions.holderOf(id);
  const serving = room.members.filter(({ sid }) =>
    servers.some((one) => one.sid === Number(sid) && isInSync(one, snapshot)),
  );
  const isConnected = serving.some(
    ({ sid, sessions: listed }) =>
      (holder?.kind === 'held' && holder.sid === sid) ||
      listed?.connected?.includes(id) === true ||
      listed?.pages?.some((page) => page.id === id) === true,
  );
  if (isConnected) return null;
  if (owner?.kind === 'page' && owner.sid !== VIEWER_ID && !hasTab(owner.sid)) return 'gone';
  // A session counts as disconnected only if every serving server has listed all of its sessions.
  // Observers get no lists from each other, and a server with many sessions lists only some.
  const listsAll = serving.every(
    ({ sessions: listed }) =>
      (listed?.pages?.length ?? Infinity) < MAX_LISTED_SESSION_COUNT &&
      (owner?.kind === 'page' || listed?.connected !== undefined),
  );
  if (!room.isCurrent || !listsAll) return null;
  // A tab that opened later has never seen the owner. It falls back to the server that opened the
  // session, whose id is part of the session id.
  return owner === null && !hasTab(Number(sidOfSession(id))) ? 'gone' : 'disconnected';
}
