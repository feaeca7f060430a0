/**
 * Leader election. LOOKING servers exchange votes until a quorum agrees or they learn of an
 * existing leader. `Tally` counts the votes; this class sends and receives them, runs the timers
 * and reports the result to the peer. It is a state machine driven by messages and timers, where
 * ZooKeeper has a blocking loop. From `lookForLeader` on, the methods follow the order of that loop.
 *
 * To read ZooKeeper's algorithm, skip the calls of `#shortcuts`, which do nothing without
 * `finalizeEarly`. Comments mark the other differences.
 */

import { assert } from '../base/assert.ts';
import { getExtraTimeMs } from '../config/joinTimeouts.ts';
import type { PeerConfig } from '../config/peerConfig.ts';
import type { Timer } from '../ports/clock.ts';
import type { ElectionEvent } from '../ports/probe.ts';
import type { World } from '../ports/world.ts';
import type { Notification } from '../wire/electionMessages.ts';
import type { Sid } from '../wire/ids.ts';
import type { ElectionChannel, MessageReceiver } from './electionChannel.ts';
import type { ElectionOutcome, ElectionPeer, LeaderElection, TallyView } from './electionPeer.ts';
import { Electorate } from './electorate.ts';
import { Messenger, type ReceivedNotification } from './messenger.ts';
import { Shortcuts } from './shortcuts.ts';
import { Tally, type ConfirmedLeader } from './tally.ts';
import {
  ownVote,
  proposalFromNotification,
  sameProposal,
  voteFromNotification,
  voteView,
  findWinningField,
  type LeaderProposal,
} from './vote.ts';

/** Time to wait for a better vote once a quorum agrees (`FastLeaderElection.finalizeWait`). */
export const FINALIZE_WAIT_MS = 200;

export type ElectionConfig = Pick<
  PeerConfig,
  | 'minNotificationIntervalMs'
  | 'maxNotificationIntervalMs'
  | 'finalizeEarly'
  | 'observerElectionDelayMs'
  | 'extraElectionTimeMs'
>;

type Done = (outcome: ElectionOutcome) => void;

/** One election, from the start of its round to its result. */
interface Election {
  readonly done: Done;
  readonly startedMs: number;
  /** How long to wait for a notification before resending our vote. */
  notTimeoutMs: number;
}

/** The latest message from each voter that arrived while no election was running. */
type BufferedMessages = Map<Sid, ReceivedNotification>;

type State =
  | { readonly kind: 'stopped' }
  /** No election is running. If the peer is already LOOKING, messages are kept for the next one. */
  | { readonly kind: 'idle'; readonly waiting: BufferedMessages }
  /** An observer that lost its leader gives the voters a head start. */
  | { readonly kind: 'delayed'; readonly waiting: BufferedMessages; readonly timer: Timer }
  /** `timer` fires if no notification arrives in time. */
  | { readonly kind: 'looking'; readonly election: Election; readonly timer: Timer }
  /** A quorum has agreed with our vote since `sinceMs`. `timer` fires if no better vote arrives. */
  | {
      readonly kind: 'finalizing';
      readonly election: Election;
      readonly timer: Timer;
      readonly sinceMs: number;
    };

export class FastLeaderElection implements LeaderElection, MessageReceiver {
  readonly #world: Pick<World, 'clock' | 'random' | 'probe'>;
  readonly #peer: ElectionPeer;
  readonly #channel: ElectionChannel;
  readonly #config: ElectionConfig;
  readonly #messenger: Messenger;
  /** The voters whose last notification had an older configuration than this server had then. */
  readonly #outdated = new Set<Sid>();
  readonly #electorate: Electorate;
  readonly #tally: Tally;
  readonly #shortcuts: Shortcuts;
  #state: State = { kind: 'stopped' };
  /** Whether the last election made this server an observer. */
  #wasObserver = false;

  constructor(
    world: Pick<World, 'clock' | 'random' | 'probe'>,
    peer: ElectionPeer,
    channel: ElectionChannel,
    config: ElectionConfig,
  ) {
    this.#world = world;
    this.#peer = peer;
    this.#channel = channel;
    this.#config = config;
    this.#messenger = new Messenger(world.probe, peer, channel, () =>
      this.#election() === null ? null : this.#tally.ballots(),
    );
    this.#electorate = new Electorate(peer);
    this.#tally = new Tally(peer.sid, this.#electorate, peer.switches);
    this.#shortcuts = new Shortcuts({
      clock: world.clock,
      config,
      peer,
      channel,
      messenger: this.#messenger,
      electorate: this.#electorate,
      tally: this.#tally,
    });
  }

  // The algorithm (`lookForLeader`).

  lookForLeader(done: Done): void {
    const state = this.#state;
    assert(state.kind === 'idle', `cannot start an election while ${state.kind}`);
    assert(
      this.#peer.serverState() === 'LOOKING',
      'the server must be LOOKING to start an election',
    );
    const waiting = new Map([...this.#shortcuts.takeEarlyVotes(), ...state.waiting]);
    if (!this.#wasObserver) return this.#startElection(done, waiting);
    this.#wasObserver = false;
    const delayMs =
      (this.#config.observerElectionDelayMs * this.#world.random.uint32()) / UINT32_COUNT;
    const timer = this.#world.clock.after(delayMs, () => this.#startElection(done, waiting));
    this.#state = { kind: 'delayed', waiting, timer };
  }

  /** Starts the next round, votes for this server, and sends that vote to all voters. */
  #startElection(done: Done, waiting: BufferedMessages): void {
    this.#tally.startElection();
    const election: Election = {
      done,
      startedMs: this.#world.clock.now(),
      notTimeoutMs: this.#config.minNotificationIntervalMs,
    };
    this.#awaitNotification(election);
    if (this.#isWatched) {
      const vote = voteView(this.#tally.proposal);
      this.#emit({ topic: 'election', type: 'roundStarted', round: this.logicalClock, vote });
    }
    this.#broadcast();
    for (const received of waiting.values()) {
      this.#world.clock.soon(() => {
        if (this.#election() === election) this.#receiveWhileLooking(received);
      });
    }
  }

  /** Enters or stays in the `looking` state and restarts the notification timeout. */
  #awaitNotification(election: Election): void {
    if (this.#state.kind === 'looking') this.#state.timer.cancel();
    const waitMs = election.notTimeoutMs + this.#extraTimeMs;
    const timer = this.#world.clock.after(waitMs, () => this.#timedOut(election));
    this.#state = { kind: 'looking', election, timer };
  }

  /** No notification has arrived: sends our vote again or reconnects, and doubles the timeout. */
  #timedOut(election: Election): void {
    // Unlike in ZooKeeper, support a better leader of this round that still lacks followers.
    for (const leader of this.#tally.leadersWithoutQuorum())
      this.#changeProposal(leader.id, leader, null);
    const action = this.#channel.haveDelivered() ? 'resend' : 'connectAll';
    if (action === 'resend') this.#broadcast();
    else this.#channel.connectAll();
    const { maxNotificationIntervalMs } = this.#config;
    election.notTimeoutMs = Math.min(election.notTimeoutMs * 2, maxNotificationIntervalMs);
    if (this.#isWatched) {
      const nextWaitMs = election.notTimeoutMs + this.#extraTimeMs;
      this.#emit({ topic: 'election', type: 'timedOut', nextWaitMs, action });
    }
    if (this.#oracleGrantsQuorum()) this.#elect(election);
    else this.#awaitNotification(election);
  }

  /** The oracle may have chosen this server since it was last asked. */
  #oracleGrantsQuorum(): boolean {
    return this.#electorate.oracle() !== null && this.#tally.agreeing().hasAllQuorums();
  }

  /** One pass of ZooKeeper's loop, with its `switch` on the sender's state. */
  #process(received: ReceivedNotification): void {
    const { from, notification } = received;
    const state = this.#state;
    assert(state.kind === 'looking' || state.kind === 'finalizing', 'no election is running');
    const { election } = state;
    const ignored = this.#tally.ignoreReason(notification);
    if (ignored !== null) {
      this.#messenger.ignored(from, ignored, this.#tally.unknownLeader(notification));
    }
    if (state.kind === 'finalizing') {
      state.timer.cancel();
      if (ignored !== null || !this.#tally.beatsProposal(notification)) {
        // As in ZooKeeper, restart the wait and drop the message. Unlike there, a vote that matches
        // ours is still counted.
        if (ignored === null) this.#tally.countSameVote(from, notification);
        return this.#finalize(election);
      }
    }
    // Unlike in ZooKeeper, an ignored notification does not restart the timer. Otherwise a server
    // with an untrusted history might never resend its own notification, because the others' arrive
    // more often than its timeout.
    if (ignored !== null) return;
    this.#awaitNotification(election);
    switch (notification.state) {
      case 'LOOKING':
        return this.#processVote(election, from, notification);
      case 'FOLLOWING':
      case 'LEADING':
        return this.#processDecidedVote(election, from, notification);
      case 'OBSERVING':
        return this.#messenger.ignored(from, 'it is an observer');
    }
  }

  /** Handles the vote of another looking server, in our round or a later one. */
  #processVote(election: Election, from: Sid, notification: Notification): void {
    if (notification.electionEpoch > this.#tally.logicalClock) {
      this.#adoptRound(from, notification);
    } else if (this.#tally.beatsProposal(notification)) {
      this.#tally.count(from, notification);
      this.#changeProposal(from, proposalFromNotification(notification), null);
      this.#broadcast();
    } else {
      const hasMissedOurVote = this.#tally.hasMissedOurVote(from, notification);
      this.#tally.count(from, notification);
      // Reply immediately. ZooKeeper waits for its receive timeout, which never fires if the other
      // server resends at a slightly shorter interval.
      if (hasMissedOurVote) this.#replyIfVoter(from);
    }
    this.#checkQuorum(election);
  }

  #adoptRound(from: Sid, notification: Notification): void {
    const oldRound = this.#tally.logicalClock;
    const round = notification.electionEpoch;
    this.#messenger.reportReceipt();
    this.#tally.adoptRound(round);
    this.#tally.count(from, notification);
    if (this.#isWatched) {
      this.#emit({ topic: 'election', type: 'roundAdopted', from, oldRound, round });
    }
    const theirs = proposalFromNotification(notification);
    const ours = this.#electorate.initialProposal();
    this.#changeProposal(from, this.#electorate.beats(theirs, ours) ? theirs : ours, 'round');
    this.#broadcast();
  }

  /**
   * If a quorum agrees with our vote in this round, starts the finalize wait or ends the election.
   */
  #checkQuorum(election: Election): void {
    const tracker = this.#tally.agreeing();
    if (!tracker.hasAllQuorums()) return;
    if (this.#isWatched) {
      this.#emit({
        topic: 'election',
        type: 'quorumOfVotes',
        vote: voteView(this.#tally.proposal),
        supporters: tracker.supporters(),
        finalizeWaitMs: this.#shortcuts.canSkipWait() ? 0 : this.#finalizeWaitMs(election),
      });
    }
    this.#finalize(election);
  }

  /** Waits for a better vote, unless none can come. */
  #finalize(election: Election): void {
    if (this.#state.kind === 'looking') this.#state.timer.cancel();
    const { clock } = this.#world;
    const nowMs = clock.now();
    const sinceMs = this.#state.kind === 'finalizing' ? this.#state.sinceMs : nowMs;
    if (this.#shortcuts.canSkipWait()) return this.#elect(election);
    const waitMs = this.#finalizeWaitMs(election, nowMs - sinceMs);
    const timer = clock.after(waitMs, () => this.#elect(election));
    this.#state = { kind: 'finalizing', election, timer, sinceMs };
  }

  #finalizeWaitMs({ startedMs }: Election, waitedMs = 0): number {
    // A better vote would be on its way already, so it needs half a round trip. That time counts once: if every restart
    // added it, the replies to our own delayed votes would prolong the wait until our followers had given up.
    const waitMs = FINALIZE_WAIT_MS + Math.max(0, Math.round(this.#extraTimeMs / 2 - waitedMs));
    return this.#shortcuts.extendWaitMs(waitMs, startedMs);
  }

  #elect(election: Election): void {
    const supporters = this.#tally.agreeing().supporters();
    this.#decide(election, 'elected', { vote: this.#tally.vote, supporters });
  }

  /** Joins a leader that a quorum already follows (`receivedFollowingNotification`, `receivedLeadingNotification`). */
  #processDecidedVote(election: Election, from: Sid, notification: Notification): void {
    const leader = this.#tally.countDecidedVote(from, notification);
    if (leader === null) return this.#checkQuorum(election);
    this.#decide(election, 'joined', leader);
  }

  /** Ends the election (`setPeerState`, `leaveInstance`). */
  #decide(
    election: Election,
    kind: ElectionOutcome['kind'],
    { vote, supporters }: ConfirmedLeader,
  ): void {
    this.#shortcuts.decided(kind, vote);
    this.#messenger.reportReceipt();
    this.cancel();
    this.#channel.electionEnded();
    const state = vote.id === this.#peer.sid ? 'LEADING' : this.#electorate.learningState();
    this.#wasObserver = state === 'OBSERVING';
    const tookMs = this.#world.clock.now() - election.startedMs;
    if (this.#isWatched) {
      this.#emit({
        topic: 'election',
        type: 'decided',
        vote: voteView(vote),
        state,
        supporters,
        tookMs,
      });
    }
    const own = ownVote(vote, vote.electionEpoch);
    const leaderHasOlderConfig = this.#outdated.has(vote.id);
    election.done({ vote: own, state, kind, supporters, leaderHasOlderConfig, tookMs });
  }

  // Our own vote (`updateProposal`, `sendNotifications`).

  #changeProposal(from: Sid, proposal: LeaderProposal, cause: 'round' | null): void {
    const old = this.#tally.proposal;
    this.#tally.proposal = proposal;
    if (sameProposal(old, proposal) || !this.#isWatched) return;
    this.#emit({
      topic: 'election',
      type: 'voteChanged',
      from,
      oldVote: voteView(old),
      vote: voteView(proposal),
      decidedBy: findWinningField(proposal, old, this.#peer.switches) ?? cause ?? 'round',
    });
  }

  #broadcast(): void {
    this.#sendProposal(this.#electorate.voters());
  }

  #sendProposal(to: Iterable<Sid>): void {
    const { proposal, logicalClock } = this.#tally;
    this.#messenger.send(to, proposal, logicalClock, 'LOOKING');
  }

  // Incoming messages, and the replies that need no election (`WorkerReceiver`).

  received(from: Sid, message: Uint8Array): string | null {
    if (this.#state.kind === 'stopped') return null;
    const received = this.#messenger.read(from, message);
    if (typeof received === 'string') return received;
    const looking = this.#peer.serverState() === 'LOOKING';
    const newer = this.#messenger.newerConfig(received);
    if (newer !== null || !looking) this.#messenger.reportReceipt();
    if (newer !== null && looking && this.#peer.configReceived(newer, from)) return null;
    this.#shortcuts.heard(received, looking);
    if (this.#electorate.isVoter(from) && this.#messenger.hasOlderConfig(received))
      this.#outdated.add(from);
    else this.#outdated.delete(from);
    if (!this.#electorate.isVoter(from)) this.#replyToNonVoter(received);
    else if (looking) this.#receiveWhileLooking(received);
    else if (received.notification.state === 'LOOKING') this.#replyToLookingVoter(received);
    this.#messenger.reportReceipt();
    return null;
  }

  /** Sends our current vote to a non-voter. */
  #replyToNonVoter(received: ReceivedNotification): void {
    const { from: to, notification } = received;
    // Two servers that a reconfiguration has removed would answer each other's answers forever.
    const hasNews = this.#election() === null || this.#messenger.hasOlderConfig(received);
    const isHelpful = notification.state === 'LOOKING' && hasNews;
    if (!this.#electorate.isCandidate(this.#peer.sid) && !isHelpful) return;
    if (this.#election() !== null) {
      // A non-voter that has a leader answers every LOOKING voter, so a reply would start an endless exchange.
      if (notification.state === 'LOOKING') this.#sendProposal([to]);
      return;
    }
    const vote = this.#peer.currentVote();
    const state = this.#peer.serverState();
    if (vote === null || state === 'LOOKING') {
      return this.#messenger.ignored(to, 'it is not a voter, and this server has no vote yet');
    }
    this.#messenger.send([to], vote, this.#tally.logicalClock, state);
  }

  #receiveWhileLooking(received: ReceivedNotification): void {
    if (this.#state.kind === 'idle' || this.#state.kind === 'delayed') {
      this.#state.waiting.set(received.from, received);
      return;
    }
    const { from, notification } = received;
    if (notification.state === 'LOOKING' && notification.electionEpoch < this.#tally.logicalClock) {
      this.#replyIfVoter(from);
    }
    this.#process(received);
  }

  /**
   * Sends our vote to a voter, but only if this server is a voter too. Every voter replies to a
   * non-voter, so the two would otherwise reply to each other for as long as both are LOOKING, as
   * they do in ZooKeeper.
   */
  #replyIfVoter(to: Sid): void {
    if (this.#electorate.isCandidate(this.#peer.sid)) this.#sendProposal([to]);
  }

  /** Replies to a LOOKING voter with the current leader. */
  #replyToLookingVoter({ from, notification }: ReceivedNotification): void {
    this.#peer.lookingPeer(from, voteFromNotification(notification));
    const vote = this.#peer.currentVote();
    assert(vote !== null, 'a server that is not LOOKING must have a vote');
    this.#messenger.send([from], vote, vote.electionEpoch, this.#peer.serverState());
  }

  // Other calls from the peer and the channel.

  start(): void {
    assert(this.#state.kind === 'stopped', 'the election is already started');
    this.#state = { kind: 'idle', waiting: new Map() };
    this.#channel.start(this);
  }

  cancel(): void {
    if (this.#state.kind === 'stopped' || this.#state.kind === 'idle') return;
    this.#state.timer.cancel();
    this.#state = { kind: 'idle', waiting: new Map() };
  }

  skip(): void {
    const state = this.#state;
    assert(state.kind === 'idle', `cannot skip an election while ${state.kind}`);
    this.#state = { kind: 'idle', waiting: new Map() };
    for (const received of state.waiting.values()) {
      if (received.notification.state === 'LOOKING') this.#replyToLookingVoter(received);
    }
  }

  shutdown(): void {
    this.cancel();
    this.#state = { kind: 'stopped' };
    this.#channel.halt();
  }

  membersChanged(): void {
    this.#channel.membersChanged();
  }

  connectedToPeer(sid: Sid): boolean {
    return this.#channel.connectedToPeer(sid);
  }

  hasUnsentVote(sid: Sid): boolean {
    return this.#channel.hasUnsent(sid);
  }

  sent(to: Sid, message: Uint8Array): void {
    this.#messenger.emitSent(to, message);
  }

  lost(sid: Sid): void {
    const election = this.#election();
    if (election === null) return this.#peer.disconnectedPeer(sid);
    // Deferred, because this may be called while our vote is being sent.
    this.#world.clock.soon(() => {
      const state = this.#state;
      if (state.kind !== 'finalizing' || state.election !== election) return;
      if (!this.#shortcuts.wasWaitingFor(sid)) return;
      state.timer.cancel();
      this.#finalize(election);
    });
  }

  get tally(): TallyView {
    return this.#tally;
  }

  get logicalClock(): bigint {
    return this.#tally.logicalClock;
  }

  get #extraTimeMs(): number {
    return getExtraTimeMs(this.#config);
  }

  get #isWatched(): boolean {
    return this.#world.probe.watches('election');
  }

  #emit(event: ElectionEvent): void {
    this.#messenger.reportReceipt();
    this.#world.probe.emit({ ...event, recvset: this.#tally.ballots() });
  }

  #election(): Election | null {
    const state = this.#state;
    return state.kind === 'looking' || state.kind === 'finalizing' ? state.election : null;
  }
}

/** Number of distinct values that `Random.uint32` can return. */
const UINT32_COUNT = 2 ** 32;
