/**
 * The lifecycle of an ensemble member (`QuorumPeer`): load the database, run an election, take the
 * resulting role, and run a new election when the role ends. A role starts only after the previous
 * one has shut down and memory matches the disk. A disk failure stops the server.
 */

import { isRuleOff, type RuleSwitches } from '../base/ruleSwitches.ts';
import { hasSameMembers } from '../config/configText.ts';
import { getInitTimeoutMs } from '../config/joinTimeouts.ts';
import type { PeerConfig } from '../config/peerConfig.ts';
import type { LearnerType } from '../config/quorumServer.ts';
import type { QuorumVerifier } from '../config/quorumVerifier.ts';
import { createElectionAlgorithm } from '../election/createElectionAlgorithm.ts';
import type {
  ElectionOutcome,
  ElectionPeer,
  LeaderElection,
  TallyView,
} from '../election/electionPeer.ts';
import { ownVote, voteView, type Vote } from '../election/vote.ts';
import type { ServerInside } from '../ports/inside.ts';
import type { StateCause, StopCause, ZabState } from '../ports/probe.ts';
import type { ServerState } from '../wire/serverStates.ts';
import type { LastSent } from '../ports/serverStatus.ts';
import type { World } from '../ports/world.ts';
import type { ServerCnxnFactory } from '../server/serverCnxnFactory.ts';
import type { ServerOptions } from '../server/serverOptions.ts';
import type { ZooKeeperServer } from '../server/zooKeeperServer.ts';
import { DataDirectoryConfigStore, type ConfigStore } from '../storage/configStore.ts';
import { EpochFiles } from '../storage/epochFiles.ts';
import type { StorageError } from '../storage/storageError.ts';
import { ZKDatabase } from '../storage/zkDatabase.ts';
import {
  epoch as asEpoch,
  zxid as asZxid,
  type Epoch,
  type SessionId,
  type Sid,
  type Zxid,
} from '../wire/ids.ts';
import { initConfigInZKDatabase } from './configNode.ts';
import { DatadirCleanupManager } from './datadirCleanupManager.ts';
import { DurableMemory } from './durableMemory.ts';
import { DynamicConfig, isReconfigured } from './dynamicConfig.ts';
import { Follower } from './learner/follower.ts';
import { Leader } from './leader/leader.ts';
import { Observer } from './learner/observer.ts';
import { ObserverMasters } from './learner/observerMasters.ts';
import { ReadOnlyMode } from './readOnly/readOnlyMode.ts';
import { PhaseTimer } from './phaseTimer.ts';
import type { Role, RolePeer } from './role.ts';
import { RoleScope } from './roleScope.ts';
import type {
  CancelSnapshot,
  MonitoredPeer,
  PeerStatus,
  SnapshotRequestResult,
} from './runningPeer.ts';
import { findClientAddresses } from './reconfiguredPorts.ts';
import { buildDatabaseOptions, buildServerOptions } from './optionsFromConfig.ts';
import { takeSnapshotNow } from './snapshotNow.ts';

type Lifecycle =
  /** Snapshot, log and epoch files are being read. */
  | { readonly kind: 'loading' }
  | { readonly kind: 'looking' }
  | {
      readonly kind: 'inRole';
      readonly role: Role;
      readonly state: Exclude<ServerState, 'LOOKING'>;
    }
  /** The previous role is shutting down. */
  | { readonly kind: 'endingRole'; then: () => void }
  /** Memory is being reconciled with the disk. */
  | { readonly kind: 'reconciling' }
  | { readonly kind: 'stopping' }
  | { readonly kind: 'stopped' };

type RoleChoice = Pick<ElectionOutcome, 'vote' | 'state' | 'supporters' | 'leaderHasOlderConfig'>;

export class QuorumPeer implements RolePeer, ElectionPeer, MonitoredPeer {
  readonly sid: Sid;
  readonly config: PeerConfig;
  readonly world: World;
  readonly switches: RuleSwitches | undefined;
  readonly db: ZKDatabase;
  readonly epochs: EpochFiles;
  readonly configs: DynamicConfig;
  readonly cnxnFactory: ServerCnxnFactory | null;
  observerMasters: ObserverMasters | null;
  needsSnapshot = false;
  readonly #memory: DurableMemory;
  readonly #election: LeaderElection;
  readonly #cleanup: DatadirCleanupManager;
  readonly #phaseTimer: PhaseTimer;
  /** The scope for work outside any role, such as loading the database. */
  readonly #scope: RoleScope;
  readonly #readOnlyMode = new ReadOnlyMode(this);
  #lifecycle: Lifecycle = { kind: 'loading' };
  #zabState: ZabState = 'ELECTION';
  #vote: Vote | null = null;
  /** The leader that a reconfiguration has named, until the next role starts. */
  #designatedLeader: Sid | null = null;
  #serving = false;
  #epochsAreLoaded = false;
  readonly #stoppedCallbacks: (() => void)[] = [];

  constructor(
    config: PeerConfig,
    sid: Sid,
    verifier: QuorumVerifier,
    world: World,
    cnxnFactory: ServerCnxnFactory | null,
    configStore: ConfigStore = new DataDirectoryConfigStore(world.disk),
  ) {
    this.sid = sid;
    this.config = config;
    this.world = world;
    this.switches = world.switches;
    this.cnxnFactory = cnxnFactory;
    this.#scope = new RoleScope(world, (error) => {
      this.diskFailed(error);
    });
    const failed = (error: StorageError): void => this.diskFailed(error);
    this.db = new ZKDatabase(world, buildDatabaseOptions(config), failed, cnxnFactory?.metrics);
    this.#phaseTimer = new PhaseTimer(world.clock, this.db.metrics);
    this.configs = new DynamicConfig({
      initial: verifier,
      store: config.reconfigEnabled ? configStore : null,
      scope: this.#scope,
      membersChanged: (previous) => this.#membersChanged(previous),
      changed: () => this.#prefetchHosts(),
    });
    this.#memory = new DurableMemory(this.db, this.configs, this.#scope);
    this.epochs = new EpochFiles(world);
    this.observerMasters = ObserverMasters.of(config, verifier, world.random);
    this.#election = createElectionAlgorithm(world, config, this);
    this.#cleanup = new DatadirCleanupManager(this.#scope, this.db, config);
  }

  start(): void {
    if (!this.configs.active.allMembers.has(this.sid)) {
      this.#halt('configuration', `server ${this.sid} is not a member of its own configuration`);
      return;
    }
    this.configs.load(() => {
      this.#memory.load((zxid) => {
        this.#cleanup.start(() => {
          if (this.#lifecycle.kind === 'loading') this.#loadEpochs(zxid);
        });
      });
    });
  }

  #loadEpochs(zxid: Zxid): void {
    this.epochs.load(
      zxid,
      this.#scope.diskCallback(() => {
        if (this.#lifecycle.kind === 'loading') this.#loaded();
      }),
    );
  }

  #loaded(): void {
    this.#epochsAreLoaded = true;
    this.cnxnFactory?.start((reason) => {
      this.#halt('clientPort', `clients cannot connect: ${reason}`);
    });
    this.#election.start();
    this.#startElection({ kind: 'started' });
    // Last, so that the election's own lookups do not queue behind these.
    this.#prefetchHosts();
  }

  /** This server may first dial a member when that member wins an election, and DNS may be down by then. */
  #prefetchHosts(): void {
    const { active, next } = this.configs;
    for (const [sid, { endpoints }] of [...active.allMembers, ...(next?.allMembers ?? [])]) {
      if (sid === this.sid) continue;
      for (const { host } of endpoints) this.world.network.prefetchHost?.(host);
    }
  }

  #startElection(cause: StateCause): void {
    if (this.#isStopping) return;
    this.#lifecycle = { kind: 'looking' };
    this.#phaseTimer.electionStarted();
    this.#emitState(cause);
    this.setZabState('ELECTION');
    this.#readOnlyMode.schedule();
    this.#election.lookForLeader((outcome) => {
      if (this.#lifecycle.kind !== 'looking') return;
      this.#phaseTimer.electionEnded(outcome.state);
      const { kind, vote, supporters } = outcome;
      this.#startRole(outcome, { kind, vote: voteView(vote), supporters });
    });
  }

  #startRole(outcome: RoleChoice, cause: StateCause): void {
    const result =
      outcome.state === 'LEADING' ? 'it has become the leader' : 'it has found a leader';
    this.#readOnlyMode.stop(result);
    this.#vote = outcome.vote;
    const role = this.#newRole(outcome);
    this.#lifecycle = { kind: 'inRole', role, state: outcome.state };
    this.#emitState(cause);
    role.start();
  }

  /** Follows or becomes the leader that a reconfiguration has named (`updateServerState`). */
  #startDesignatedRole(leader: Sid): void {
    const proposal = { id: leader, zxid: this.lastLoggedZxid(), peerEpoch: this.currentEpoch() };
    const vote = ownVote(proposal, this.#election.logicalClock);
    const learnerState = this.learnerType() === 'observer' ? 'OBSERVING' : 'FOLLOWING';
    const state = leader === this.sid ? 'LEADING' : learnerState;
    this.#startRole({ vote, state, supporters: [] }, { kind: 'reconfigured', leader });
    this.#election.skip();
  }

  #newRole(outcome: RoleChoice): Role {
    const ended = (cause: StateCause): void => {
      if (this.#lifecycle.kind === 'inRole' && this.#lifecycle.role === role)
        this.#endRole(role, cause);
    };
    const role = this.#makeRole(outcome, ended);
    return role;
  }

  #makeRole(outcome: RoleChoice, ended: (cause: StateCause) => void): Role {
    switch (outcome.state) {
      case 'LEADING':
        return new Leader(this, outcome, ended);
      case 'FOLLOWING':
        return new Follower(this, outcome, ended);
      case 'OBSERVING':
        return new Observer(this, outcome, ended);
    }
  }

  /**
   * The server reports LOOKING immediately, but starts the election only once the role has shut
   * down.
   */
  #endRole(role: Role, cause: StateCause): void {
    const reason = reasonOf(cause);
    this.#designatedLeader = cause.kind === 'reconfigured' ? (cause.leader ?? null) : null;
    // The client that asked for the reconfiguration is waiting for its reply.
    if (cause.kind === 'reconfigured') this.cnxnFactory?.closeAllAfterReplies();
    const endingRole: Lifecycle = { kind: 'endingRole', then: () => this.#reconcile(cause) };
    this.#lifecycle = endingRole;
    this.#stopServing(reason);
    this.#stopRole(role, reason, () => {
      endingRole.then();
    });
  }

  #stopRole(role: Role, reason: string, stopped: () => void): void {
    role.stop(reason, () => {
      this.#memory.fastForward(role.unapplied());
      stopped();
    });
  }

  #reconcile(cause: StateCause): void {
    this.#lifecycle = { kind: 'reconciling' };
    this.#memory.reconcile(() => {
      if (this.#lifecycle.kind !== 'reconciling') return;
      if (this.#designatedLeader !== null) this.#startDesignatedRole(this.#designatedLeader);
      else this.#startElection(cause.kind === 'reconfigured' ? { kind: 'reconfigured' } : cause);
    });
  }

  takeSnapshot(answer: (answer: SnapshotRequestResult) => void): CancelSnapshot {
    return takeSnapshotNow(this.db, this.#serving, this.world.clock, answer);
  }

  expireSession(id: SessionId): boolean {
    return this.cnxnFactory?.server?.expireNow(id) === true;
  }

  stop(stopped: () => void): void {
    if (this.#lifecycle.kind === 'stopped') {
      stopped();
      return;
    }
    this.#stoppedCallbacks.push(stopped);
    this.#halt('told', 'it was told to stop');
  }

  diskFailed(error: StorageError): void {
    this.#halt('disk', error.message);
  }

  electionPortFailed(reason: string): void {
    this.#halt('electionPort', `the election port cannot be used: ${reason}`);
  }

  /**
   * Stops the election first, so that this server does not report LEADING while it disconnects its
   * learners.
   */
  #halt(cause: StopCause, reason: string): void {
    if (this.#isStopping) return;
    const previous = this.#lifecycle;
    this.#lifecycle = { kind: 'stopping' };
    this.#election.shutdown();
    this.#readOnlyMode.stop(reason);
    this.#stopServing(reason);
    this.cnxnFactory?.shutdown();
    const finish = (): void => {
      this.#scope.close(() => {
        this.#lifecycle = { kind: 'stopped' };
        if (this.world.probe.watches('peer')) {
          this.world.probe.emit({ topic: 'peer', type: 'stopped', cause, reason });
        }
        for (const stopped of this.#stoppedCallbacks.splice(0)) stopped();
      });
    };
    if (previous.kind === 'inRole') this.#stopRole(previous.role, reason, finish);
    else if (previous.kind === 'endingRole') previous.then = finish;
    else finish();
  }

  get #isStopping(): boolean {
    return this.#lifecycle.kind === 'stopping' || this.#lifecycle.kind === 'stopped';
  }

  /** Whether the database and the epoch files can be read. */
  get isLoaded(): boolean {
    return this.#epochsAreLoaded && this.db.initialized;
  }

  get runningServer(): ZooKeeperServer | null {
    const role = this.#lifecycle.kind === 'inRole' ? this.#lifecycle.role : null;
    // With `leaderServes=no`, a leader runs without accepting clients.
    if (role instanceof Leader && role.server.isRunning()) return role.server;
    return this.cnxnFactory?.server ?? null;
  }

  /** Empty unless this server leads. */
  listLastSent(): readonly LastSent[] {
    const role = this.#lifecycle.kind === 'inRole' ? this.#lifecycle.role : null;
    return role instanceof Leader ? role.listLastSent() : [];
  }

  get tally(): TallyView {
    return this.#election.tally;
  }

  lastLoggedZxid(): Zxid {
    if (isRuleOff(this.switches, 'fix-2845')) return this.db.tree.lastProcessedZxid;
    return this.db.lastDurableZxid;
  }

  connectedToPeer(sid: Sid): boolean {
    return this.#election.connectedToPeer(sid);
  }

  quorumVerifier(): QuorumVerifier {
    return this.configs.active;
  }

  lastSeenQuorumVerifier(): QuorumVerifier | null {
    return this.configs.next;
  }

  get serverOptions(): ServerOptions {
    return withPerMemberLimit(buildServerOptions(this.config, this.sid), this.configs.active);
  }

  zabState(): ZabState {
    return this.#zabState;
  }

  setZabState(state: ZabState): void {
    if (this.#zabState === state) return;
    this.#zabState = state;
    this.#phaseTimer.zabStateChanged(state, this.serverState());
    const { probe } = this.world;
    if (probe.watches('peer')) probe.emit({ topic: 'peer', type: 'zabState', state });
  }

  updateElectionVote(epoch: Epoch): void {
    if (this.#vote !== null) this.#vote = { ...this.#vote, peerEpoch: epoch };
  }

  serve(server: ZooKeeperServer): void {
    this.cnxnFactory?.setServer(server);
    this.#serving = true;
    const { probe } = this.world;
    if (!probe.watches('peer')) return;
    const reason = `it is in sync as ${server.mode}`;
    const port = this.cnxnFactory === null ? NO_CLIENT_PORT : {};
    probe.emit({ topic: 'peer', type: 'serving', serving: true, reason, ...port });
  }

  #stopServing(reason: string): void {
    this.cnxnFactory?.setServer(null);
    if (!this.#serving) return;
    this.#serving = false;
    const { probe } = this.world;
    if (probe.watches('peer')) {
      const zxid = this.db.tree.lastProcessedZxid;
      probe.emit({ topic: 'peer', type: 'serving', serving: false, reason, zxid });
    }
  }

  markMemoryStale(): void {
    this.#memory.markStale();
  }

  /** A server that is not a member, because it was removed or is about to be added, follows without a vote. */
  learnerType(): LearnerType {
    return this.configs.active.observingMembers.has(this.sid) ? 'observer' : 'participant';
  }

  serverState(): ServerState {
    return this.#lifecycle.kind === 'inRole' ? this.#lifecycle.state : 'LOOKING';
  }

  currentEpoch(): Epoch {
    return this.epochs.currentEpoch;
  }

  currentVote(): Vote | null {
    return this.#vote;
  }

  /** Adopts a committed configuration that the host has heard of. A server in a role gets it from its leader. */
  learnConfig(verifier: QuorumVerifier): void {
    if (this.#lifecycle.kind === 'looking') this.#adoptConfig(verifier);
  }

  configReceived(verifier: QuorumVerifier, from: Sid): boolean {
    const { active, next } = this.configs;
    const isVoter = active.votingMembers.has(from) || next?.votingMembers.has(from) === true;
    return (isVoter || this.config.restrictedReconfig !== true) && this.#adoptConfig(verifier);
  }

  #adoptConfig(verifier: QuorumVerifier): boolean {
    const previous = this.configs.active;
    if (!this.configs.activate(verifier)) return false;
    if (this.db.initialized) initConfigInZKDatabase(this.db, verifier);
    if (hasSameMembers(previous, verifier)) return false;
    this.#designatedLeader = null;
    // The votes so far were counted against the old voters (ZOOKEEPER-2172).
    if (this.#lifecycle.kind === 'looking') {
      this.#election.cancel();
      this.#startElection({ kind: 'reconfigured' });
    }
    return true;
  }

  #membersChanged(previous: QuorumVerifier): void {
    const { active } = this.configs;
    this.observerMasters = ObserverMasters.of(this.config, active, this.world.random);
    this.#election.membersChanged();
    const { cnxnFactory, config } = this;
    cnxnFactory?.reconfigure(findClientAddresses(cnxnFactory.addresses, config, previous, active));
  }

  lookingPeer(sid: Sid, vote: Vote): void {
    if (this.#lifecycle.kind !== 'inRole') return;
    const { role } = this.#lifecycle;
    role.reportLookingSid(sid, vote);
  }

  followingPeer(sid: Sid, leader: Sid): void {
    if (this.#lifecycle.kind === 'inRole') this.#lifecycle.role.reportFollowingSid?.(sid, leader);
  }

  disconnectedPeer(sid: Sid): void {
    if (this.#lifecycle.kind === 'inRole') this.#lifecycle.role.reportDisconnectedSid(sid);
  }

  status(): PeerStatus {
    const { next } = this.configs;
    const isLearning = this.#serving && this.serverState() !== 'LEADING';
    const { syncedBytes = 0 } = this.#lifecycle.kind === 'inRole' ? this.#lifecycle.role : {};
    const aclChangeCount = this.db.initialized ? this.db.tree.aclChangeCount : 0;
    return {
      sid: this.sid,
      state: this.serverState(),
      leader: this.#knownLeader(),
      epoch: this.#epochsAreLoaded ? this.epochs.currentEpoch : asEpoch(0),
      zxid: this.db.initialized ? this.db.tree.lastProcessedZxid : asZxid(0n),
      loggedZxid: this.db.initialized ? this.db.lastDurableZxid : asZxid(0n),
      serving: this.#serving,
      ...(syncedBytes > 0 ? { syncedBytes } : {}),
      ...(aclChangeCount > 0 ? { aclChangeCount } : {}),
      ...(this.#readOnlyMode.isActive ? { readOnly: true } : {}),
      ...(isLearning && this.db.initialized && this.db.tree.hasDiverged
        ? { hasDiverged: true }
        : {}),
      ...(next !== null && isReconfigured(next)
        ? { nextVoters: [...next.votingMembers.keys()] }
        : {}),
      servers: [...this.configs.active.allMembers.values()],
    };
  }

  inside(): ServerInside {
    const { allMembers, votingMembers } = this.configs.active;
    // Observers ask only the voters.
    const peers = votingMembers.has(this.sid) ? allMembers : votingMembers;
    return {
      processors: this.runningServer?.processorQueues() ?? null,
      election: [...peers.keys()]
        .filter((sid) => sid !== this.sid)
        .map((sid) => ({
          peer: Number(sid),
          isConnected: this.connectedToPeer(sid),
          hasUnsentVote: this.#election.hasUnsentVote(sid),
        })),
    };
  }

  /** An observer behind an observer master learns of a new epoch, but not who leads it. */
  #knownLeader(): Sid | null {
    if (this.#lifecycle.kind !== 'inRole' || this.#vote === null) return null;
    const maybeOutdated = this.#lifecycle.state === 'OBSERVING' && this.observerMasters !== null;
    if (maybeOutdated && this.#vote.peerEpoch !== this.epochs.currentEpoch) return null;
    return this.#vote.id;
  }

  #emitState(cause: StateCause): void {
    const { probe } = this.world;
    if (probe.watches('peer')) {
      const voters = [...this.quorumVerifier().votingMembers.keys()];
      const state = this.serverState();
      const wait = state === 'LEADING' && {
        timeoutMs: getInitTimeoutMs(this.config),
      };
      probe.emit({ topic: 'peer', type: 'state', state, cause, voters, ...wait });
    }
  }
}

const NO_CLIENT_PORT = { withoutClientPort: true };

/** Divides the limit of outstanding requests among the members (`getGlobalOutstandingLimit`). */
function withPerMemberLimit(options: ServerOptions, verifier: QuorumVerifier): ServerOptions {
  const voterCount = verifier.votingMembers.size;
  const divisor = voterCount > 2 ? voterCount - 1 : 1;
  const globalOutstandingLimit = Math.floor(options.globalOutstandingLimit / divisor);
  return { ...options, globalOutstandingLimit };
}

function reasonOf(cause: StateCause): string {
  switch (cause.kind) {
    case 'leaderLost':
    case 'steppedDown':
    case 'epochNotAgreed':
      return cause.reason;
    case 'olderEpoch':
      return `the leader's epoch ${cause.epoch} is older than ${cause.acceptedEpoch}, which this server has accepted`;
    case 'counterExhausted':
      return 'the zxid counter of this epoch is exhausted, so a new epoch is needed';
    case 'reconfigured':
      return 'the configuration has changed';
    case 'started':
    case 'elected':
    case 'joined':
      return cause.kind;
  }
}
