/**
 * Connects to the leader, with retries and an overall timeout, because a newly elected leader may
 * not be listening yet (`Learner.LeaderConnector`).
 *
 * A TCP proxy accepts a connection first, and closes it if the server behind it refuses. So unlike
 * in ZooKeeper, an attempt has succeeded only when the leader's first packet arrives.
 */

import { getExtraTimeMs } from '../../config/joinTimeouts.ts';
import type { PeerConfig } from '../../config/peerConfig.ts';
import type { Timer } from '../../ports/clock.ts';
import { type Address, type CloseReason, isFailedHandshake } from '../../ports/network.ts';
import type { Sid } from '../../wire/ids.ts';
import { maxFieldBytes } from '../../wire/jute.ts';
import type { RoleScope } from '../roleScope.ts';
import { QuorumStream, type QuorumStreamOwner } from '../quorumStream.ts';
import type { SendBatch } from '../sendBatch.ts';
import { LaggingConnection } from './laggingConnection.ts';

/** Maximum number of attempts, as in ZooKeeper 3.8's `Learner`. */
const MAX_ATTEMPTS = 5;
/**
 * Initial retry delay. A follower often learns the election result a few milliseconds before its
 * leader, so the first retries back off exponentially from here. They do not count as attempts
 * until the delay reaches the configured one.
 */
const INITIAL_BACKOFF_MS = 5;
/**
 * How long a learner keeps trying when it has no election connection to the leader either.
 * ZooKeeper uses up its full timeout, which takes 15 s or more if a leader hangs just after its
 * election.
 */
const UNREACHABLE_TIMEOUT_MS = 1_000;
/**
 * How much later than this server its leader may end the election. The leader needs our vote, which may be on a slow
 * link, and may then sit out a finalize wait that we have skipped. If we gave up first, that would repeat in every round.
 * A frozen candidate holds its followers for this long, so it must not be much longer.
 */
const LEADER_LAG_MS = 3_000;
/** The longest delay between the extra attempts within `LEADER_LAG_MS`, unless the configured one is longer. */
const MAX_BACKOFF_MS = 200;

export interface ConnectorOutcome {
  connected(stream: QuorumStream): void;
  /**
   * The stream has closed before the leader's first packet. Returns false if another attempt is
   * pointless, in which case the owner receives the close.
   */
  interrupted(): boolean;
  failed(reason: string): void;
  /**
   * Whether the two servers have an election connection, which suggests that the leader is only
   * slow.
   */
  hasElectionConnection(): boolean;
  /** False for an observer master. If that refuses, the next one is a better choice than waiting. */
  readonly isLeader: boolean;
}

export interface LeaderAddress {
  readonly sid: Sid;
  readonly address: Address;
}

/** Whether a proxy may have closed an open connection. A server that has answered a TLS handshake was listening. */
const mayComeFromProxy = (reason: CloseReason | null): boolean =>
  reason !== null &&
  !isFailedHandshake(reason) &&
  !(reason.kind === 'broken' && reason.followsTlsHandshake === true);

/**
 * Calls `outcome.connected` for each connection that opens, and `outcome.failed` if it gives up.
 * `owner` receives the stream's events, except for a close that `outcome.interrupted` accepts.
 */
export function connectToLeader(
  scope: RoleScope,
  batch: SendBatch,
  config: PeerConfig,
  leader: LeaderAddress,
  owner: QuorumStreamOwner,
  outcome: ConnectorOutcome,
): void {
  const { clock, network, probe } = scope.world;
  const context = { clock, probe, batch, maxFieldBytes: maxFieldBytes(config.juteMaxBufferBytes) };
  const limitTicks = config.connectToLearnerMasterLimit || config.initLimit;
  const startedMs = clock.now();
  const deadlineMs = startedMs + limitTicks * config.tickTimeMs + getExtraTimeMs(config);
  const retryDelayMs = config.leaderConnectDelayDuringRetryMs;

  const isUnreachable = (): boolean =>
    clock.now() - startedMs >= UNREACHABLE_TIMEOUT_MS && !outcome.hasElectionConnection();
  const mayStillElect = (): boolean =>
    config.finalizeEarly &&
    outcome.isLeader &&
    clock.now() - startedMs < LEADER_LAG_MS + getExtraTimeMs(config) &&
    outcome.hasElectionConnection();
  const extraDelayMs = (attempt: number): number =>
    Math.max(
      retryDelayMs,
      Math.min(INITIAL_BACKOFF_MS * 2 ** (attempt - MAX_ATTEMPTS), MAX_BACKOFF_MS),
    );
  /** Why the last connection that had opened was closed. */
  let interruption: string | null = null;
  const dial = (attempt: number, backoffMs: number): void => {
    let progress: 'dialling' | 'open' | 'answered' = 'dialling';
    const retryOrFail = (reason: string): void => {
      checkTimer.cancel();
      const counts = backoffMs >= retryDelayMs;
      const isUsedUp = attempt >= MAX_ATTEMPTS && !mayStillElect();
      const delayMs = attempt < MAX_ATTEMPTS ? retryDelayMs : extraDelayMs(attempt);
      const isLast = counts && (isUsedUp || clock.now() + delayMs >= deadlineMs);
      if (isLast || isUnreachable()) {
        const tries = attempt === 1 ? '1 try' : `${attempt} tries`;
        outcome.failed(`server ${leader.sid} did not answer in ${tries}: ${reason}`);
      } else if (counts) clock.after(delayMs, () => dial(attempt + 1, backoffMs));
      else clock.after(backoffMs, () => dial(attempt, backoffMs * 2));
    };
    const stream = new QuorumStream(
      {
        opened: () => {
          progress = 'open';
          checkTimer.cancel();
          outcome.connected(stream);
        },
        packet: (packet) => {
          progress = 'answered';
          owner.packet(packet);
        },
        showData: (packet) => owner.showData?.(packet) ?? packet.data,
        raw: (bytes) => {
          owner.raw(bytes);
        },
        drained: () => {
          owner.drained();
        },
        closed: (reason, timeoutMs) => {
          if (progress === 'dialling') dialFailed(reason);
          else if (progress === 'open' && mayRetry() && outcome.interrupted()) {
            interruption = reason;
            retryOrFail(reason);
          } else owner.closed(reason, timeoutMs);
        },
      },
      context,
      'dialled',
      leader.sid,
    );
    const mayRetry = (): boolean =>
      mayComeFromProxy(stream.closeReason) && clock.now() < deadlineMs;
    const dialFailed = (reason: string): void => {
      if (interruption === null || stream.closeReason?.kind !== 'refused')
        return retryOrFail(reason);
      // A proxy would have accepted again, so it was the leader that closed, and it no longer listens.
      checkTimer.cancel();
      outcome.failed(interruption);
    };
    const giveUp = (reason: string): void => {
      stream.close(reason);
      retryOrFail(reason);
    };
    const scheduleCheck = (): Timer =>
      clock.after(Math.min(UNREACHABLE_TIMEOUT_MS, Math.max(0, deadlineMs - clock.now())), () => {
        if (clock.now() >= deadlineMs) giveUp('the connection timed out');
        else if (isUnreachable()) giveUp('there is no election connection to it either');
        else checkTimer = scheduleCheck();
      });
    let checkTimer = scheduleCheck();
    stream.attach(
      config.maxLearnerLagMs === undefined
        ? network.connect(leader.address, 'quorum', stream)
        : new LaggingConnection(scope.world, leader.address, config.maxLearnerLagMs, stream),
    );
  };
  dial(1, INITIAL_BACKOFF_MS);
}
