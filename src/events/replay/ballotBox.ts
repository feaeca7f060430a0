/** Reconstructs one server's vote and ballot box (`recvset`) from its events, by the rules of `FastLeaderElection`. Pure. */

import type { ElectionEvent, ProbeRecord, VoteView } from '../../core/ports/probe.ts';
import { SUSPECT_ZXID } from '../../core/wire/ids.ts';
import { votesForNobody } from '../sentence.ts';

type Notification = Extract<ElectionEvent, { peer: unknown; vote: unknown }>;

/** See `EARLY_VOTE_MS` in the core. */
const EARLY_VOTE_MS = 500;

const compare = (one: VoteView, other: VoteView): bigint =>
  one.peerEpoch - other.peerEpoch || one.zxid - other.zxid || one.leader - other.leader;

/** Observers, and servers that have lost their disk, send notifications that nobody counts. */
export const isCounted = (vote: VoteView): boolean =>
  !votesForNobody(vote) && vote.zxid !== SUSPECT_ZXID;

export class BallotBox {
  /** The server's candidates in this election, ending with the current one. */
  votes: readonly number[] = [];
  /** The candidate by voter. For a server that has joined an existing leader, the reports that convinced it. */
  ballots = new Map<number, number>();
  readonly #keepsEarlyVotes: boolean;
  readonly #latest = new Map<number, Notification & { readonly timeMs: number }>();
  /** Null outside an election. */
  #vote: VoteView | null = null;
  #round = 0n;
  #isFinalizing = false;

  /** `keepsEarlyVotes`: the server runs with `tabkeeper.finalizeEarly`. */
  constructor(keepsEarlyVotes: boolean) {
    this.#keepsEarlyVotes = keepsEarlyVotes;
  }

  read({ sid, event, timeMs }: ProbeRecord): void {
    switch (event.type) {
      case 'loaded':
        this.#latest.clear();
        return this.#reset();
      case 'closed':
        if (event.topic === 'connection' && event.port === 'election')
          this.#latest.delete(Number(event.peer));
        return;
      case 'established':
      case 'upToDate':
        return this.#reset();
      case 'state':
        if (event.state === 'LOOKING') this.#reset();
        if (event.cause.kind === 'joined') this.ballots.clear();
        if ('vote' in event.cause) this.#count(event.cause.supporters, event.cause.vote);
        this.#vote = null;
        return;
      case 'roundStarted':
        this.#reset();
        this.#round = event.round;
        this.#cast(sid, event.vote);
        for (const early of this.#keepsEarlyVotes ? this.#latest.values() : []) {
          // A better vote is counted with the change that it causes.
          const isKept = early.state === 'LOOKING' && timeMs - early.timeMs < EARLY_VOTE_MS;
          if (isKept && compare(early.vote, event.vote) < 0n) this.#receive(early);
        }
        return;
      case 'roundAdopted':
        this.#round = event.round;
        this.#isFinalizing = false;
        this.ballots.clear();
        if (this.#vote !== null) this.#count([sid], this.#vote);
        return this.#receive(this.#latest.get(Number(event.from)));
      case 'voteChanged':
        this.#cast(sid, event.vote);
        if (event.vote.leader !== sid) this.#count([event.from], event.vote);
        return;
      case 'notificationReceived':
        if (event.peer === sid) return;
        this.#latest.set(Number(event.peer), { ...event, timeMs });
        return this.#receive(event);
      case 'quorumOfVotes':
        this.#isFinalizing = true;
        return this.#count(event.supporters, event.vote);
      default:
        return;
    }
  }

  #reset(): void {
    this.votes = [];
    this.ballots.clear();
    this.#vote = null;
  }

  #cast(sid: bigint, vote: VoteView): void {
    this.#vote = vote;
    this.#isFinalizing = false;
    if (isCounted(vote)) this.votes = [...this.votes, Number(vote.leader)];
    this.#count([sid], vote);
  }

  #receive(notification: Notification | undefined): void {
    if (this.#vote === null || notification === undefined) return;
    const { peer, vote, state, round } = notification;
    if (state === 'LOOKING' && (round < this.#round || this.#vote.zxid === SUSPECT_ZXID)) return;
    const order = compare(vote, this.#vote);
    // The wait for a better vote discards worse ones.
    if (this.#isFinalizing && (order < 0n || (order === 0n && state === 'LEADING'))) return;
    if (order > 0n) this.#isFinalizing = false;
    if (round === this.#round) this.#count([peer], vote);
  }

  #count(voters: readonly bigint[], vote: VoteView): void {
    if (!isCounted(vote)) return;
    for (const voter of voters) this.ballots.set(Number(voter), Number(vote.leader));
  }
}
