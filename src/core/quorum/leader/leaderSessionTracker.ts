/**
 * Tracks and expires the sessions of the whole ensemble on the leader (`LeaderSessionTracker`,
 * global sessions only).
 */

import type { World } from '../../ports/world.ts';
import type { SessionOwner } from '../../server/request.ts';
import type { SessionExpirer, SessionTracker } from '../../server/sessionTracker.ts';
import { SessionTrackerImpl } from '../../server/sessionTrackerImpl.ts';
import { ErrorCode, refusal } from '../../wire/errorCodes.ts';
import type { SessionId } from '../../wire/ids.ts';

export class LeaderSessionTracker extends SessionTrackerImpl implements SessionTracker {
  constructor(
    world: World,
    expirer: SessionExpirer,
    sessionsWithTimeouts: Map<SessionId, number>,
    tickTimeMs: number,
    serverId: bigint,
  ) {
    super(world, expirer, sessionsWithTimeouts, tickTimeMs, serverId);
  }

  /** The leader tracks every live session, so an unknown one has expired. */
  override checkSession(sessionId: SessionId, owner: SessionOwner | null): void {
    if (!this.isTrackingSession(sessionId)) throw refusal(ErrorCode.SessionExpired);
    super.checkSession(sessionId, owner);
  }
}
