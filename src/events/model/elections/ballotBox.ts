/** One server's votes and its ballot box (`recvset`), as its events report them. Pure. */

import type { ElectionEvent, ProbeRecord, VoteView } from '../../../core/ports/probe.ts';
import { type Sid, SUSPECT_ZXID } from '../../../core/wire/ids.ts';

export interface BallotBox {
  readonly round: bigint | null;
  /** The server's candidates in this election, ending with the current one. */
  readonly votes: readonly number[];
  /**
   * Each voter's candidate. If the server joined an existing leader, these are the notifications that confirmed that
   * leader.
   */
  readonly ballots: ReadonlyMap<number, number>;
}

export const EMPTY_BOX: BallotBox = { round: null, votes: [], ballots: new Map() };

/** Whether this is an observer's empty vote, which ZooKeeper encodes as the smallest 64-bit number. */
export const votesForNobody = ({ leader }: VoteView): boolean => leader < 0n;

/** Observers, and servers that have lost their disk, send notifications that nobody counts. */
export const isCounted = (vote: VoteView): boolean =>
  !votesForNobody(vote) && vote.zxid !== SUSPECT_ZXID;

const ballotsFor = (vote: VoteView, voters: readonly Sid[]): [number, number][] =>
  isCounted(vote) ? voters.map((voter) => [Number(voter), Number(vote.leader)]) : [];

export function ballotBoxAfter(box: BallotBox, { sid, event }: ProbeRecord): BallotBox {
  if (['loaded', 'established', 'upToDate'].includes(event.type)) return EMPTY_BOX;
  if (event.type === 'state') {
    const { cause } = event;
    if (!('vote' in cause)) return EMPTY_BOX;
    const kept = cause.kind === 'joined' ? [] : box.ballots;
    return {
      ...box,
      round: null,
      ballots: new Map([...kept, ...ballotsFor(cause.vote, cause.supporters)]),
    };
  }
  if (event.topic !== 'election') return box;
  const votes = event.type === 'roundStarted' ? [] : [...box.votes];
  const isCast = event.type === 'roundStarted' || event.type === 'voteChanged';
  if (isCast && isCounted(event.vote)) votes.push(Number(event.vote.leader));
  const isNewRound = event.type === 'roundStarted' || event.type === 'roundAdopted';
  const ballots = new Map(
    event.recvset
      ?.filter(({ leader }) => leader >= 0n)
      .map(({ voter, leader }) => [Number(voter), Number(leader)]) ?? [
      ...(isNewRound ? [] : box.ballots),
      ...namedBallots(event, sid, box.round),
    ],
  );
  // A server's own vote reaches its `recvset` a moment after it is cast, without an event.
  const own = votes.at(-1);
  if (own !== undefined) ballots.set(Number(sid), own);
  return { round: isNewRound ? event.round : box.round, votes, ballots };
}

/**
 * Returns the ballots that can be read from this event alone, as `[voter, candidate]` pairs. Text
 * logs and older recordings need this, because their events have no `recvset`.
 */
function namedBallots(event: ElectionEvent, self: Sid, round: bigint | null): [number, number][] {
  if ('supporters' in event) return ballotsFor(event.vote, event.supporters);
  if (event.type === 'voteChanged' && event.vote.leader !== self)
    return ballotsFor(event.vote, [event.from]);
  return event.type === 'notificationReceived' && event.round === round
    ? ballotsFor(event.vote, [event.peer])
    : [];
}
