/**
 * Tabkeeper's shortcuts through ZooKeeper's election. They save time, and never change how votes are compared or what a
 * quorum is. `finalizeEarly` switches them all. In the examples, a higher id is a better candidate.
 *
 * 1. Skipped wait. The finalize wait is for a better vote, so it is skipped if none can come. Leader 3 closes its
 *    connections, and servers 1 and 2 agree on 2: they decide at once, not after 200 ms.
 * 2. Early votes. Followers lose their leader at slightly different times. Server 2's vote reaches server 1 while that
 *    still follows. ZooKeeper discards the vote, and misses it until a timeout. We keep it for the next election.
 * 3. Missed candidate. Servers 1 and 2 elect 2 before the vote of 3 has crossed a slow link, and give 2 up when it
 *    arrives. Every round could go that way, so the next one waits longer for 3.
 * 4. Withdrawal. Server 1 has elected 2, but 2 then finds that 3 already leads. ZooKeeper joins 3 silently, and 1 dials
 *    2 in vain. We notify the supporters.
 *
 * The others act on connections, so they are implemented there:
 *
 * 5. Changed leader (`Learner`). Server 1 dials 2, which then votes for 3, withdraws or disconnects. Server 2 will never
 *    accept, so 1 gives up without using its remaining attempts.
 * 6. Late leader (`connectToLeader`). Server 1 may decide long before its vote reaches leader 2 over a slow link. So it
 *    keeps dialling 2 beyond ZooKeeper's five attempts.
 * 7. Crossed dial (`QuorumCnxManager`). Server 2 connects to 1 while 1's own slow dial is under way. That dial would
 *    replace the connection later, which shortcut 5 takes for a crash, so it is cancelled. If its TLS or SASL
 *    handshake has started, it finishes, and server 1 expects the replacement (`ExpectedRedials`).
 * 8. Slow dial (`QuorumCnxManager`). On a slow link, server 1 keeps asking 2 to dial it back. If each request replaced
 *    the dial under way, none would finish. So 2 keeps a dial that it started after the request's connection arrived.
 *
 * An Apache server's messages can be out of order, because it answers votes on one thread and elects on another. Its
 * answer "I follow 3" or "I vote for 3" can arrive after its vote in the next election. Shortcuts 4 and 5 must not take
 * that for a change of mind. In shortcuts 1 and 2 it can only cancel the saving, 3 reads only better votes of the same
 * round, and 6 to 8 read no votes.
 */

import { getExtraTimeMs } from '../config/joinTimeouts.ts';
import type { PeerConfig } from '../config/peerConfig.ts';
import type { Clock } from '../ports/clock.ts';
import type { Notification } from '../wire/electionMessages.ts';
import type { Sid } from '../wire/ids.ts';
import type { ElectionChannel } from './electionChannel.ts';
import type { ElectionOutcome, ElectionPeer } from './electionPeer.ts';
import type { Electorate } from './electorate.ts';
import type { Messenger, ReceivedNotification } from './messenger.ts';
import { MissedCandidate } from './missedCandidate.ts';
import type { Tally } from './tally.ts';
import type { Vote } from './vote.ts';

/** How long a vote is kept that arrives before this server notices that its leader is gone. */
const EARLY_VOTE_MS = 500;

/** How long after its start an election waits for a {@link MissedCandidate}: a round trip on a very slow link. */
const MISSED_CANDIDATE_WAIT_MS = 4_500;

interface ElectionParts {
  readonly clock: Clock;
  readonly config: Pick<PeerConfig, 'finalizeEarly' | 'extraElectionTimeMs'>;
  readonly peer: ElectionPeer;
  readonly channel: ElectionChannel;
  readonly messenger: Messenger;
  readonly electorate: Electorate;
  readonly tally: Tally;
}

export class Shortcuts {
  readonly #parts: ElectionParts;
  readonly #missed: MissedCandidate;
  /** The latest vote of each voter that was LOOKING while this server was not. */
  readonly #earlyVotes = new Map<Sid, { received: ReceivedNotification; atMs: number }>();
  /** This server's vote before the last election, which names the leader that it lost. */
  #formerVote: Vote | null = null;

  constructor(parts: ElectionParts) {
    this.#parts = parts;
    this.#missed = new MissedCandidate(parts.electorate);
  }

  /** Call for each notification, before the election handles it. `isLooking` is about this server. */
  heard(received: ReceivedNotification, isLooking: boolean): void {
    const { clock, config, peer, electorate, tally } = this.#parts;
    const { from, notification } = received;
    if (!isLooking) this.#earlyVotes.delete(from);
    if (!config.finalizeEarly || !electorate.isVoter(from)) return;
    this.#missed.heard(notification, peer.currentVote());
    if (isLooking) return;
    if (notification.state === 'LOOKING' && notification.electionEpoch > tally.logicalClock) {
      this.#earlyVotes.set(from, { received, atMs: clock.now() });
    }
    if (this.#hasWithdrawn(received)) peer.followingPeer(from, notification.leader);
  }

  /** Call when an election has its result, before that is reported. */
  decided(kind: ElectionOutcome['kind'], vote: Vote): void {
    this.#formerVote = this.#parts.peer.currentVote();
    if (kind === 'joined') this.#withdraw(vote);
    this.#missed.decided(kind === 'elected' ? vote : null);
  }

  /**
   * A voter that has disconnected, such as the old leader, will not vote again. One that has never connected may still be
   * starting, so the election waits for it.
   */
  canSkipWait(): boolean {
    const { config, channel, electorate, tally } = this.#parts;
    if (!config.finalizeEarly) return false;
    const lost = [...electorate.voters()].filter((sid) => channel.hasLost(sid));
    return tally.isUnanimous(new Set(lost));
  }

  takeEarlyVotes(): ReadonlyMap<Sid, ReceivedNotification> {
    const { clock, config, channel, electorate } = this.#parts;
    const votes = new Map<Sid, ReceivedNotification>();
    for (const [from, { received, atMs }] of this.#earlyVotes) {
      const isRecent = clock.now() - atMs < EARLY_VOTE_MS + getExtraTimeMs(config);
      const isPresent = electorate.isVoter(from) && channel.connectedToPeer(from);
      if (isRecent && isPresent) votes.set(from, received);
    }
    this.#earlyVotes.clear();
    return votes;
  }

  /** Lengthens the finalize wait of the election that started at `startedMs`, if a missed candidate may still vote. */
  extendWaitMs(waitMs: number, startedMs: number): number {
    const { clock, config, channel, tally } = this.#parts;
    const missed = this.#missed.betterThan(tally.proposal);
    if (missed === null || !channel.connectedToPeer(missed)) return waitMs;
    const leftMs = startedMs + MISSED_CANDIDATE_WAIT_MS - clock.now();
    return Math.max(waitMs, Math.round(leftMs) + getExtraTimeMs(config));
  }

  /** Whether the finalize wait has to be computed again, now that this server has disconnected. */
  wasWaitingFor(sid: Sid): boolean {
    return this.canSkipWait() || this.#missed.betterThan(this.#parts.tally.proposal) === sid;
  }

  #withdraw(vote: Vote): void {
    const { config, peer, messenger, tally } = this.#parts;
    if (!config.finalizeEarly || vote.id === peer.sid || tally.proposal.id !== peer.sid) return;
    const supporters = tally
      .ballots()
      .flatMap(({ voter, leader }) => (leader === peer.sid && voter !== peer.sid ? [voter] : []));
    messenger.send(supporters, vote, vote.electionEpoch, 'FOLLOWING');
  }

  /** Whether a candidate of the last election has joined another leader since it voted for itself. */
  #hasWithdrawn({ from, notification }: ReceivedNotification): boolean {
    const candidacy = this.#parts.tally.recvset.get(from);
    if (notification.state !== 'FOLLOWING' || candidacy?.id !== from) return false;
    return !this.#mayBeLateAnswer(notification, candidacy);
  }

  /**
   * Whether the candidate may have followed this leader before its vote: it is the leader that we have lost, or that of
   * an epoch which the candidate had already reached. An earlier round alone says nothing, since a server that joins a
   * leader takes its round. Missing a withdrawal costs a few seconds of dialling, but deserting a winner costs `initLimit`.
   */
  #mayBeLateAnswer({ leader, electionEpoch, peerEpoch }: Notification, candidacy: Vote): boolean {
    if (electionEpoch >= candidacy.electionEpoch) return false;
    const former = this.#formerVote;
    const namesLostLeader = former?.id === leader && electionEpoch <= former.electionEpoch;
    return namesLostLeader || peerEpoch <= candidacy.peerEpoch;
  }
}
