/** What the room knows about a znode, beyond what a client can read. */

import type { SessionId } from '../../../../core/wire/ids.ts';
import type { RoomSnapshot } from '../../../snapshot/roomSnapshot.ts';
import type { ClusterState } from '../../../state/clusterState.svelte.ts';
import type { SessionSource } from '../../../state/roomSessions.ts';
import type { RowSummary } from '../../../views/znodes/treeRows.ts';
import { findOwnerAbsence } from './ownerAbsence.ts';
import { listReplicas, type Replica } from './replicas.ts';

export interface RoomMarks {
  readonly replicas: readonly Replica[];
  expiryOf(owner: SessionId): RowSummary['expiry'];
}

export const NO_MARKS: RoomMarks = { replicas: [], expiryOf: () => undefined };

/** `snapshot` is the live one, because the tree shows the present even while the diagram shows the past. */
export function readRoomMarks(
  snapshot: RoomSnapshot,
  cluster: Pick<ClusterState, 'timeline' | 'liveMs'>,
  sessions: Pick<SessionSource, 'owners' | 'holderOf'>,
): RoomMarks {
  return {
    replicas: listReplicas(snapshot),
    expiryOf(owner) {
      const absence = findOwnerAbsence(owner, snapshot, sessions);
      if (absence === null) return undefined;
      // Show a countdown only while this tab follows a leader. Without a leader, no session
      // expires.
      const timeout = snapshot.room.isCurrent ? snapshot.picture.timeouts.ofSession(owner) : null;
      if (timeout === null) return absence === 'gone' ? 'unknown' : undefined;
      return { ...cluster.timeline.localize(timeout), now: () => cluster.liveMs };
    },
  };
}
