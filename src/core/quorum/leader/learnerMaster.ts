/**
 * The interface that a `LearnerHandler` needs from its master, which is the leader or a follower
 * that serves observers (`LearnerMaster`).
 */

import { getExtraTimeMs } from '../../config/joinTimeouts.ts';
import type { PeerConfig } from '../../config/peerConfig.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Probe } from '../../ports/probe.ts';
import type { Request } from '../../server/request.ts';
import type { ZKDatabase } from '../../storage/zkDatabase.ts';
import type { Epoch, SessionId, Sid, Zxid } from '../../wire/ids.ts';
import { maxFieldBytes } from '../../wire/jute.ts';
import type { LearnerHandler } from './learnerHandler.ts';
import type { LearnerSyncThrottler } from '../sync/learnerSyncThrottler.ts';
import type { RoleScope } from '../roleScope.ts';
import type { SendBatch } from '../sendBatch.ts';
import type { StateSummary } from '../sync/stateSummary.ts';

export interface LearnerMaster {
  readonly clock: Clock;
  readonly probe: Probe;
  readonly scope: RoleScope;
  readonly batch: SendBatch;
  readonly db: ZKDatabase;
  readonly limits: LearnerLimits;
  readonly throttler: LearnerSyncThrottler;
  /** Whether followers are refused. Only the leader may have them. */
  readonly observersOnly: boolean;
  /** Ticks since the leader was established. */
  readonly tick: number;
  /** The first zxid of the epoch, (epoch, 0). */
  readonly newLeaderZxid: Zxid;
  readonly lastProposed: Zxid;
  /** Version of the active configuration. */
  readonly configVersion: bigint;
  /** Whether a reconfiguration is among the outstanding proposals. */
  readonly isReconfiguring: boolean;
  /** The config text for NEWLEADER, which the learner activates at UPTODATE. */
  configBytes(): Uint8Array;

  /** Calls `handler.epochProposed` once the new epoch is chosen, possibly synchronously. */
  getEpochToPropose(handler: LearnerHandler, acceptedEpoch: Epoch): void;
  /**
   * Calls `handler.epochAgreed` once a quorum has accepted the epoch. Returns the reason if this
   * learner is refused.
   */
  waitForEpochAck(handler: LearnerHandler, summary: StateSummary): string | null;
  /**
   * Queues every outstanding proposal after `lastQueuedZxid` and subscribes the handler to new
   * proposals and commits, atomically.
   */
  startForwarding(handler: LearnerHandler, lastQueuedZxid: Zxid): void;
  /**
   * Calls `handler.leaderEstablished` once a quorum is in sync and the leader is serving, possibly
   * synchronously.
   */
  waitForNewLeaderAck(handler: LearnerHandler): void;
  processAck(sid: Sid, zxid: Zxid): void;
  touch(sessionId: SessionId, timeoutMs: number): void;
  /**
   * Calls `answer` with whether the session is valid, possibly synchronously. A valid session's
   * owner becomes `handler`. Callbacks run in request order.
   */
  revalidateSession(
    handler: LearnerHandler,
    sessionId: SessionId,
    timeoutMs: number,
    answer: (valid: boolean) => void,
  ): void;
  submitLearnerRequest(request: Request): void;
  learnerClosed(handler: LearnerHandler): void;
}

export interface LearnerLimits {
  /** Read timeout until the learner has acknowledged NEWLEADER: initLimit ticks. */
  readonly initTimeoutMs: number;
  /** Read timeout after that, and the timeout for a proposal's ACK: syncLimit ticks. */
  readonly syncTimeoutMs: number;
  readonly initLimitTicks: number;
  readonly syncLimitTicks: number;
  /** Added to these limits until the learner is up to date. See `extraElectionTimeMs`. */
  extraTimeMs(): number;
  readonly forceSnapshotSync: boolean;
  readonly reconfigEnabled: boolean;
  readonly writePolicy?: PeerConfig['writePolicy'];
  /** Maximum field size in a quorum packet, in either direction. */
  readonly maxFieldBytes: number;
}

export function computeLearnerLimits(config: PeerConfig): LearnerLimits {
  const { tickTimeMs, initLimit, syncLimit, forceSnapshotSync, reconfigEnabled } = config;
  return {
    initTimeoutMs: initLimit * tickTimeMs,
    syncTimeoutMs: syncLimit * tickTimeMs,
    initLimitTicks: initLimit,
    syncLimitTicks: syncLimit,
    extraTimeMs: () => getExtraTimeMs(config),
    forceSnapshotSync,
    reconfigEnabled,
    writePolicy: config.writePolicy,
    maxFieldBytes: maxFieldBytes(config.juteMaxBufferBytes),
  };
}
