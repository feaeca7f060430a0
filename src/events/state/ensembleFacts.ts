/**
 * The part of an ensemble's picture that explains it: causes, departures, elections and synchronizations. It is
 * checkpointed with the picture, so no number of later events makes a page forget it. Pure.
 */

import type { Epoch, Zxid } from '../../core/wire/ids.ts';
import type { Membership } from '../membership.ts';
import { concludeElection, leaderIn } from '../text/candidates.ts';
import type { Explanation } from '../text/reasons.ts';
import { NO_RECONFIG, type ReconfigFacts, reconfigFactsAfter } from './reconfigFacts.ts';
import { cutsLink } from './recordedFaults.ts';
import {
  findFactChanges,
  methodOf,
  NO_FACTS,
  type ServerFacts,
  subjectOf,
  type SyncChosen,
} from './serverFacts.ts';

/** Limits each list. The logs show fewer epochs than this. */
const MAX_LISTED_COUNT = 64;

const append = <Item>(items: readonly Item[], item: Item): readonly Item[] =>
  [...items, item].slice(-MAX_LISTED_COUNT);

export class EnsembleFacts {
  // Each value is replaced when it changes, so that copies can share it.
  servers: ReadonlyMap<number, ServerFacts> = new Map();
  /** The established epochs, oldest first. */
  epochs: readonly { readonly epoch: Epoch; readonly leader: number }[] = [];
  /** The last transactions of the leaders that won because their log was the newest. */
  winningZxids: readonly Zxid[] = [];
  /** The SNAPs of learners whose last zxid lay within the leader's cached log. */
  forcedSnaps: readonly SyncChosen[] = [];
  /** The voters' synchronizations since the last command, or since a voter last started. */
  recentSyncs: readonly SyncChosen[] = [];
  reconfig: ReconfigFacts = NO_RECONFIG;
  /** The last server that is known to have led. */
  lastLeader: number | null = null;
  /** Whether a session has expired in the latest epoch. */
  hasExpiry = false;
  /** The number of events read, without details. */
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
    this.#change(subject, findFactChanges(this.of(subject), why, ++this.eventCount));
    this.reconfig = reconfigFactsAfter(this.reconfig, why, this.eventCount);
    this.lastLeader = leaderIn(why) ?? this.lastLeader;

    const hasStarted = event.type === 'state' && event.cause.kind === 'started';
    if (event.type === 'deed' || (hasStarted && membership.isVoter(sid))) this.recentSyncs = [];
    if (event.type === 'upToDate') this.#change(sid, { isWiped: false });
    if (event.type === 'deed' && event.parsed?.verb === 'wipe')
      for (const server of event.parsed.servers) this.#change(server, { isWiped: true });

    if (event.type === 'state' && event.state === 'LEADING' && 'vote' in event.cause) {
      const election = concludeElection(why, event.cause, this.servers, this.lastLeader);
      this.#change(sid, { election });
      if (election.decidedBy === 'zxid')
        this.winningZxids = append(this.winningZxids, election.winner.zxid);
    } else if (event.type === 'established') {
      for (const supporter of event.supporters) this.#change(Number(supporter), { supported: sid });
      this.epochs = append(this.epochs, { epoch: event.epoch, leader: sid });
      this.hasExpiry = false;
    } else if (event.type === 'syncChosen') this.#readSync(sid, event, membership);
    else if (event.type === 'expired') this.hasExpiry = true;
    else if (event.type === 'deed' && event.by !== undefined && event.faults?.some(cutsLink)) {
      for (const each of this.servers.keys()) this.#change(each, { catchUp: null });
    }
  }

  /** For a return that only signalling has shown. A frozen tab gets no peer link to that server, and so no event. */
  noteReturn(sid: number): void {
    if (this.of(sid).departure !== null) this.#change(sid, { hasReturned: true });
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
