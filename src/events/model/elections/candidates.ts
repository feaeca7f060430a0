/** Compares the candidates of an election as FastLeaderElection does: by epoch, then last zxid, then id. Pure. */

import type { StateCause, VoteView } from '../../../core/ports/probe.ts';
import type { Epoch } from '../../../core/wire/ids.ts';
import type { Explanation } from '../timeline/explainer.ts';

export type VoteField = 'peerEpoch' | 'zxid' | 'leader';

export interface Comparison {
  /** Each candidate's vote for itself, in order of id. */
  readonly candidates: readonly VoteView[];
  readonly winner: VoteView;
  /** The best of the other candidates, or null if there was none. */
  readonly runnerUp: VoteView | null;
  /**
   * The field in which the winner beat the runner-up. Null if the winner was not better, as when the lab breaks the
   * voting rule.
   */
  readonly decidedBy: VoteField | null;
}

/** A voter that accepted the winner, but had not yet voted for it when the election was decided. */
export interface Latecomer {
  readonly sid: number;
  /** The position of the latecomer's decision in the event stream. */
  readonly roleIndex: number;
  /** True if the latecomer's process started after the winner's decision. */
  readonly hasStartedSince: boolean;
  /** True if the latecomer's vote for itself would have beaten the winner's. */
  readonly wasBetter: boolean;
}

export interface Election extends Comparison {
  /** The servers that took part: those that had voted for the winner when it won, including the winner. */
  readonly voters: readonly number[];
  readonly latecomers: readonly Latecomer[];
  /** The epoch that the winner has established. Null until then. */
  readonly epoch: Epoch | null;
  /** The leader before this election, if it is known. */
  readonly previousLeader: number | null;
  /** True if the winner entered the election because it lost its leader, not because it had just started. */
  readonly isFailover: boolean;
  /** The events that decided the election, in chronological order. */
  readonly reasons: readonly Explanation[];
}

const FIELDS: readonly VoteField[] = ['peerEpoch', 'zxid', 'leader'];

const firstDifference = (a: VoteView, b: VoteView): VoteField | undefined =>
  FIELDS.find((field) => a[field] !== b[field]);

export function bestFirst(a: VoteView, b: VoteView): number {
  const field = firstDifference(a, b);
  if (field === undefined) return 0;
  return a[field] > b[field] ? -1 : 1;
}

function compare(winner: VoteView, others: readonly VoteView[]): Comparison {
  const [runnerUp = null] = others.toSorted(bestFirst);
  const isBeaten = runnerUp !== null && bestFirst(winner, runnerUp) < 0;
  return {
    candidates: [winner, ...others].sort((a, b) => Number(a.leader - b.leader)),
    winner,
    runnerUp,
    decidedBy: isBeaten ? (firstDifference(winner, runnerUp) ?? null) : null,
  };
}

export interface Candidacy {
  /** The server's vote for itself, with which it entered the election. */
  readonly own: VoteView;
  /** The server's latest change of vote, if any. */
  readonly change: Explanation | null;
}

interface Candidate {
  readonly candidacy: Candidacy | null;
}

/** Compares the servers that are voting now. The `winner` is the best candidate so far. */
export function compareCandidates(
  servers: readonly { readonly facts: Candidate }[],
): Comparison | null {
  const [best, ...others] = servers
    .flatMap(({ facts }) => facts.candidacy?.own ?? [])
    .sort(bestFirst);
  return best === undefined ? null : compare(best, others);
}

/** Describes an election at the moment when its winner starts to lead, which is the event `won`. */
export function concludeElection(
  won: Explanation,
  { vote: winner, supporters }: Extract<StateCause, { vote: VoteView }>,
  servers: ReadonlyMap<number, Candidate>,
  before: Pick<Election, 'previousLeader' | 'isFailover'>,
): Election {
  const candidacyOf = (sid: number): Candidacy | null => servers.get(sid)?.candidacy ?? null;
  const converts = [...servers.keys()].filter((sid) =>
    isVoteFor(candidacyOf(sid)?.change ?? null, winner),
  );
  const voters = [...new Set([won.sid, ...supporters.map(Number), ...converts])];
  const others = voters.flatMap((sid) => (sid === won.sid ? [] : (candidacyOf(sid)?.own ?? [])));
  const comparison = compare(winner, others);
  const concession = candidacyOf(Number(comparison.runnerUp?.leader))?.change;
  return {
    ...comparison,
    voters,
    latecomers: [],
    ...before,
    epoch: null,
    reasons: [concession ?? [], won].flat(),
  };
}

/**
 * Adds a voter that accepted the winner after the winner had decided. `own` is that voter's initial vote for itself.
 */
export function withLatecomer(
  election: Election,
  own: VoteView,
  decision: Pick<Latecomer, 'roleIndex' | 'hasStartedSince'>,
): Election {
  const { voters, latecomers, winner, epoch } = election;
  const sid = Number(own.leader);
  // A server that has already been in the winner's epoch is rejoining, so it is not a latecomer.
  const isKnown =
    voters.includes(sid) ||
    latecomers.some((each) => each.sid === sid) ||
    own.peerEpoch >= (epoch ?? Infinity);
  if (isKnown) return election;
  // Suppose the leader crashes, and comes back after its successor has won. It may have the better
  // log, but it is not reported as a better candidate, because its crash caused the election.
  const wasLost = election.isFailover && sid === election.previousLeader;
  const wasBetter = !wasLost && bestFirst(own, winner) < 0;
  return { ...election, latecomers: [...latecomers, { ...decision, sid, wasBetter }] };
}

export const listBetterLatecomers = (election: Election | null): readonly number[] =>
  election?.latecomers.flatMap(({ sid, wasBetter }) => (wasBetter ? sid : [])) ?? [];

function isVoteFor(change: Explanation | null, candidate: VoteView): boolean {
  const event = change?.record.event;
  return event?.type === 'voteChanged' && bestFirst(event.vote, candidate) === 0;
}

/** The leader that an event names. `upToDate` counts because a page that joined late has missed `established`. */
export function leaderIn({ record: { event, sid } }: Pick<Explanation, 'record'>): number | null {
  if (event.type === 'established') return Number(sid);
  return event.type === 'upToDate' ? Number(event.leader) : null;
}
