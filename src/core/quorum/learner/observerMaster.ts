/**
 * Lets a follower serve observers (`ObserverMaster`). It syncs them to its committed history,
 * forwards commits to them, and relays their requests to the leader. These observers never count
 * towards a quorum.
 *
 * A follower applies commits synchronously, so the leader's {@link LearnerHandler} can be reused to
 * sync observers from the follower's log.
 */

import { assert } from '../../base/assert.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Probe } from '../../ports/probe.ts';
import type { Request } from '../../server/request.ts';
import type { ZKDatabase } from '../../storage/zkDatabase.ts';
import {
  epochOf,
  makeZxid,
  zxid as asZxid,
  type Epoch,
  type SessionId,
  type Sid,
  type Zxid,
} from '../../wire/ids.ts';
import { encodeActivatedInform } from '../../wire/learnerPayloads.ts';
import { OpCode } from '../../wire/opCodes.ts';
import { PacketType } from '../../wire/quorumPackets.ts';
import { createQuorumPacket } from '../leader/broadcast.ts';
import { encodeConfig } from '../configNode.ts';
import type { Follower } from './follower.ts';
import type { FollowerZooKeeperServer } from './followerZooKeeperServer.ts';
import { acceptLearners } from '../leader/learnerCnxAcceptor.ts';
import { LearnerHandler } from '../leader/learnerHandler.ts';
import {
  computeLearnerLimits,
  type LearnerLimits,
  type LearnerMaster,
} from '../leader/learnerMaster.ts';
import { LearnerSyncThrottler } from '../sync/learnerSyncThrottler.ts';
import type { RolePeer } from '../role.ts';
import type { RoleScope } from '../roleScope.ts';
import type { SendBatch } from '../sendBatch.ts';
import type { StateSummary } from '../sync/stateSummary.ts';

export class ObserverMaster implements LearnerMaster {
  readonly clock: Clock;
  readonly probe: Probe;
  readonly scope: RoleScope;
  readonly batch: SendBatch;
  readonly db: ZKDatabase;
  readonly limits: LearnerLimits;
  readonly throttler: LearnerSyncThrottler;
  readonly observersOnly = true;
  /** Observers get no proposals. */
  readonly isReconfiguring = false;
  /** A follower counts no ticks, because nothing depends on whether an observer keeps up. */
  readonly tick = 0;
  readonly newLeaderZxid: Zxid;
  readonly #peer: RolePeer;
  readonly #zk: FollowerZooKeeperServer;
  readonly #follower: Follower;
  readonly #observers = new Set<LearnerHandler>();
  /** Observers that are sent every commit. */
  readonly #informed = new Set<LearnerHandler>();
  /** Observers that are ahead of this server, with the zxid each is waiting for. */
  readonly #ahead = new Map<LearnerHandler, Zxid>();

  constructor(peer: RolePeer, scope: RoleScope, follower: Follower, zk: FollowerZooKeeperServer) {
    this.#peer = peer;
    this.#zk = zk;
    this.#follower = follower;
    this.scope = scope;
    this.clock = scope.world.clock;
    this.probe = peer.world.probe;
    this.batch = follower.batch;
    this.db = peer.db;
    this.limits = computeLearnerLimits(peer.config);
    this.throttler = new LearnerSyncThrottler(peer.config);
    this.newLeaderZxid = makeZxid(peer.epochs.currentEpoch, 0n);
  }

  /** Call when the follower is up to date. */
  start(): void {
    const { config, sid } = this.#peer;
    const self = this.#peer.quorumVerifier().allMembers.get(sid);
    // Observers only connect to members.
    if (self === undefined) return;
    acceptLearners(this, config, self, config.observerMasterPort, {
      accepted: (handler) => {
        this.#observers.add(handler);
      },
      failed: (reason) => {
        this.#warn(reason);
      },
    });
    this.#schedulePing();
  }

  /**
   * Closes the observers first, so that they can find another master while this server cleans up.
   */
  stop(reason: string): void {
    for (const observer of [...this.#observers]) observer.close(reason);
  }

  get informed(): ReadonlySet<LearnerHandler> {
    return this.#informed;
  }

  /** Call after the follower has committed and applied `request`. */
  committed(request: Request): void {
    this.#inform(request, PacketType.INFORM, (txn) => txn);
  }

  /** Like {@link committed}, for a reconfiguration, which names the next leader. */
  committedAndActivated(request: Request, designatedLeader: Sid): void {
    this.#inform(request, PacketType.INFORMANDACTIVATE, (txn) =>
      encodeActivatedInform({ designatedLeader, txn }),
    );
  }

  #inform(request: Request, type: number, dataOf: (txn: Uint8Array) => Uint8Array): void {
    const { txnBytes, zxid } = request;
    assert(txnBytes !== null, 'a committed request must have a transaction');
    assert(
      this.db.tree.lastProcessedZxid >= zxid,
      'a commit must be applied before it is forwarded',
    );
    if (this.#informed.size > 0) {
      const packet = createQuorumPacket(type, zxid, dataOf(txnBytes));
      for (const observer of this.#informed) observer.queuePacket(packet);
    }
    for (const [observer, awaited] of this.#ahead) {
      if (awaited > zxid) continue;
      this.#ahead.delete(observer);
      observer.epochAgreed();
    }
  }

  getEpochToPropose(handler: LearnerHandler, _acceptedEpoch: Epoch): void {
    handler.epochProposed();
  }

  /**
   * The epoch is already agreed. An observer coming from a faster master may have commits from this
   * epoch that this server has not received yet, so it waits for them. ZooKeeper truncates the
   * observer's log instead.
   */
  waitForEpochAck(handler: LearnerHandler, { lastZxid }: StateSummary): null {
    const isCurrentEpoch = epochOf(lastZxid) === epochOf(this.newLeaderZxid);
    if (isCurrentEpoch && lastZxid > this.db.tree.lastProcessedZxid) {
      this.#ahead.set(handler, lastZxid);
      this.clock.after(this.limits.initTimeoutMs, () => {
        if (this.#ahead.has(handler)) handler.close('its last transaction is not committed here');
      });
    } else {
      handler.epochAgreed();
    }
    return null;
  }

  /**
   * `handler` was synced from a database that has every commit so far, so there is no backlog to
   * send.
   */
  startForwarding(handler: LearnerHandler, _lastQueuedZxid: Zxid): void {
    this.#informed.add(handler);
  }

  waitForNewLeaderAck(handler: LearnerHandler): void {
    handler.leaderEstablished();
  }

  processAck(_sid: Sid, _zxid: Zxid): void {
    // An observer's ACKs do not count.
  }

  touch(sessionId: SessionId, timeoutMs: number): void {
    this.#zk.sessionTracker.touchSession(sessionId, timeoutMs);
  }

  revalidateSession(
    _handler: LearnerHandler,
    sessionId: SessionId,
    timeoutMs: number,
    answer: (valid: boolean) => void,
  ): void {
    this.#follower.validateSession(sessionId, timeoutMs, (valid) => {
      if (valid) this.touch(sessionId, timeoutMs);
      answer(valid);
    });
  }

  submitLearnerRequest(request: Request): void {
    const { owner } = request;
    if (request.type === OpCode.sync && owner instanceof LearnerHandler) {
      this.#zk.forwardSync(request, () => {
        owner.queuePacket(createQuorumPacket(PacketType.SYNC, asZxid(0n), null));
      });
    } else {
      this.#zk.forward(request);
    }
  }

  learnerClosed(handler: LearnerHandler): void {
    this.#observers.delete(handler);
    this.#informed.delete(handler);
    this.#ahead.delete(handler);
  }

  get lastProposed(): Zxid {
    return this.db.tree.lastProcessedZxid;
  }

  get configVersion(): bigint {
    return this.#peer.quorumVerifier().version;
  }

  configBytes(): Uint8Array {
    return encodeConfig(this.#peer.quorumVerifier());
  }

  #schedulePing(): void {
    this.clock.after(this.#peer.config.tickTimeMs / 2, () => {
      this.batch.run(() => {
        for (const observer of [...this.#observers]) observer.ping();
      });
      this.#schedulePing();
    });
  }

  #warn(message: string): void {
    if (this.probe.watches('peer')) this.probe.emit({ topic: 'peer', type: 'warning', message });
  }
}
