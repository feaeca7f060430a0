/**
 * The facts that explain an ensemble's state: causes, departures, elections and synchronizations.
 * They are stored in the checkpoints of `EnsemblePicture`, so they remain available after their
 * events have been evicted. Pure.
 */

import type { ProbeEvent, StateCause } from '../../../core/ports/probe.ts';
import type { Epoch, SessionId, Zxid } from '../../../core/wire/ids.ts';
import type { Membership } from '../../recording/membership.ts';
import { concludeElection, leaderIn, withLatecomer } from '../elections/candidates.ts';
import type { Explanation } from '../timeline/explainer.ts';
import { NO_RECONFIG, type ReconfigFacts, reconfigFactsAfter } from './reconfigFacts.ts';
import { startsSeparation } from '../../recording/recordedFaults.ts';
import {
  findFactChanges,
  methodOf,
  NO_FACTS,
  type ServerFacts,
  subjectOf,
  type SyncChosen,
} from './serverFacts.ts';

/** Maximum length of each list. The log view shows fewer epochs than this. */
const MAX_LISTED_COUNT = 64;

const append = <Item>(items: readonly Item[], item: Item): readonly Item[] =>
  [...items, item].slice(-MAX_LISTED_COUNT);

/**
 * Whether the event may be a reaction to a fault. Observers come and go without any fault, so they count only when they
 * lose their leader.
 */
function isReaction(event: ProbeEvent, sid: number, membership: Membership): boolean {
  if (event.type === 'learnerDropped') return membership.isVoter(event.learner);
  return event.type === 'state' && (membership.isVoter(sid) || event.cause.kind === 'leaderLost');
}

export class EnsembleFacts {
  // Each value is replaced when it changes, so that copies can share it.
  servers: ReadonlyMap<number, ServerFacts> = new Map();
  /** The established epochs, oldest first. */
  epochs: readonly { readonly epoch: Epoch; readonly leader: number }[] = [];
  /** The last transactions of the leaders that won because their log was the newest. */
  winningZxids: readonly Zxid[] = [];
  /**
   * The SNAPs that a leader sent although the learner's last zxid lay within the leader's cached
   * log, where a DIFF or TRUNC is usual.
   */
  forcedSnaps: readonly SyncChosen[] = [];
  /** The voters' synchronizations since the last command, election or start of a voter. */
  recentSyncs: readonly SyncChosen[] = [];
  reconfig: ReconfigFacts = NO_RECONFIG;
  /** The last server that is known to have led. */
  lastLeader: number | null = null;
  /** The position in the event stream at which `lastLeader` became known. */
  leaderIndex = 0;
  /** Whether a session has expired in the latest epoch. */
  hasExpiry = false;
  /** The sessions that a leader has expired on request. */
  forcedExpiries: readonly SessionId[] = [];
  /** The position in the event stream of a room's last fault that cut a link or halted a server. 0 if there is none. */
  faultIndex = 0;
  /**
   * The position in the event stream at which a server last lost its leader, or a voter changed its state or was
   * dropped by its leader.
   */
  reactionIndex = 0;
  /** The number of events read so far. Events whose weight is `detail` are not counted. */
  eventCount = 0;

  copy(): EnsembleFacts {
    return Object.assign(new EnsembleFacts(), this);
  }

  of(sid: number): ServerFacts {
    return this.servers.get(sid) ?? NO_FACTS;
  }

  read(why: Explanation, membership: Membership): void {
    if (why.weight === 'detail') return;
    const { sid, record } = why;
    const { event } = record;
    const subject = subjectOf(record);
    const isFailover = this.of(sid).cause?.kind === 'leaderLost';
    this.#change(subject, findFactChanges(this.of(subject), why, ++this.eventCount));
    this.reconfig = reconfigFactsAfter(this.reconfig, why, this.eventCount);
    const leader = leaderIn(why) ?? this.lastLeader;
    if (leader !== this.lastLeader) this.leaderIndex = this.eventCount;
    this.lastLeader = leader;

    const hasStarted = event.type === 'state' && event.cause.kind === 'started';
    const hasNewLeader = event.type === 'state' && event.state === 'LEADING';
    if (event.type === 'deed' || hasNewLeader || (hasStarted && membership.isVoter(sid)))
      this.recentSyncs = [];
    if (isReaction(event, sid, membership)) this.reactionIndex = this.eventCount;
    if (event.type === 'upToDate') this.#change(sid, { isWiped: false });
    if (event.type === 'deed' && event.parsed?.verb === 'wipe')
      for (const server of event.parsed.servers) this.#change(server, { isWiped: true });

    if (event.type === 'state' && event.state === 'LEADING' && 'vote' in event.cause) {
      const before = { previousLeader: this.lastLeader, isFailover };
      const election = concludeElection(why, event.cause, this.servers, before);
      this.#change(sid, { election });
      if (election.decidedBy === 'zxid')
        this.winningZxids = append(this.winningZxids, election.winner.zxid);
    } else if (event.type === 'state') this.#readLearnerState(sid, event.cause, membership);
    else if (event.type === 'established') {
      for (const supporter of event.supporters) this.#change(Number(supporter), { supported: sid });
      this.epochs = append(this.epochs, { epoch: event.epoch, leader: sid });
      this.hasExpiry = false;
    } else if (event.type === 'syncChosen') this.#readSync(sid, event, membership);
    else if (event.type === 'expired') {
      this.hasExpiry = true;
      if (event.isForced === true)
        this.forcedExpiries = append(this.forcedExpiries, event.sessionId);
    } else if (startsSeparation(event)) {
      this.faultIndex = this.eventCount;
      for (const each of this.servers.keys()) this.#change(each, { catchUp: null });
    }
  }

  noteStop(sid: number, hadFullDisk: boolean): void {
    this.#change(sid, { hadFullDisk });
  }

  /**
   * Records a return that was seen only through signalling. A frozen tab has no peer link to the returning server, and
   * so gets no event.
   */
  noteReturn(sid: number): void {
    if (this.of(sid).departure !== null) this.#change(sid, { hasReturned: true });
  }

  #readLearnerState(sid: number, cause: StateCause, membership: Membership): void {
    if (!('vote' in cause)) {
      for (const [leader, { catchUp }] of this.servers)
        if (Number(catchUp?.learner) === sid) this.#change(leader, { catchUp: null });
      return;
    }
    const leader = Number(cause.vote.leader);
    const { election, roleIndex } = this.of(leader);
    const { candidacy, startIndex } = this.of(sid);
    if (election === null || candidacy === null || !membership.isVoter(sid)) return;
    const decision = { roleIndex: this.eventCount, hasStartedSince: startIndex > roleIndex };
    this.#change(leader, { election: withLatecomer(election, candidacy.own, decision) });
  }

  #readSync(leader: number, sync: SyncChosen, membership: Membership): void {
    if (
      sync.sync === 'SNAP' &&
      sync.maxCommittedLog > 0n &&
      sync.learnerZxid >= sync.minCommittedLog
    )
      this.forcedSnaps = append(this.forcedSnaps, sync);
    if (!membership.allVoters.includes(Number(sync.learner))) return;
    this.recentSyncs = append(this.recentSyncs, sync);
    const syncMethods = [...new Set([...this.of(leader).syncMethods, methodOf(sync)])];
    this.#change(leader, { catchUp: sync, syncMethods });
  }

  #change(sid: number, changes: Partial<ServerFacts> | null): void {
    if (changes !== null)
      this.servers = new Map(this.servers).set(sid, { ...this.of(sid), ...changes });
  }
}
