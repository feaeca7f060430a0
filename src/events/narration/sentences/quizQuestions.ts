/**
 * Generates "what happens next?" quiz questions from a run's events, and takes the answers from
 * later events. A question can be asked once the page shows enough to work out the answer. It
 * expires when the page shows the answer itself. Pure.
 */

import { pathText } from '../words/pathText.ts';
import { completeGroups } from '../../../faults/faultState.ts';
import type { ProbeEvent, ProbeRecord } from '../../../core/ports/probe.ts';
import type { SessionId } from '../../../core/wire/ids.ts';
import type { Entry } from '../../model/timeline/causalOrder.ts';
import { leaderIn } from '../../model/elections/candidates.ts';
import type { Membership } from '../../recording/membership.ts';
import { serverListTitle } from '../words/sentence.ts';
import { wordExplanation } from './explanationText.ts';
import { listElections } from '../../model/elections/elections.ts';

export interface QuizQuestion {
  readonly kind: 'leader' | 'next' | 'logged' | 'sync' | 'serves' | 'ephemerals' | 'sides';
  readonly fromMs: number;
  /** The time at which the answer becomes visible. For a question about the displayed moment, that is immediately. */
  readonly untilMs: number;
  readonly question: string;
  /** If null, the choices are the servers that can be elected, plus {@link NO_LEADER_CHOICE} if a quorum may be missing. */
  readonly choices: readonly string[] | null;
  /** The correct choice, or null if the outcome is not known yet. */
  readonly right: string | null;
  /** A sentence that explains the answer. Empty until the outcome is known. */
  readonly because: string;
}

/** The answer that no server will lead. */
export const NO_LEADER_CHOICE = 'Nobody';

type EventOf<Type extends ProbeEvent['type']> = Extract<ProbeEvent, { type: Type }>;

const YES = 'Yes';
const NO = 'No';
const NO_SIDE = 'No side';

/** The input from which questions are generated. */
export interface QuizInput {
  /** The entries that have an explanation, in chronological order. */
  readonly explained: readonly Entry[];
  /** The servers that were present before the first entry. */
  readonly hereBefore: readonly number[];
}

/** Returns the questions to ask during slow playback. */
export function buildPlaybackQuestions(input: QuizInput): readonly QuizQuestion[] {
  const { explained } = input;
  return [
    ...leaders(explained),
    ...syncs(explained),
    ...sides(explained),
    ...quorumLosses(input),
    ...ephemerals(explained),
  ].sort(byTime);
}

/** Returns the questions to ask in a live room. Most other kinds would be decided before a person could answer. */
export const buildLiveQuestions = (input: QuizInput): readonly QuizQuestion[] =>
  [...quorumLosses(input), ...successors(input)].sort(byTime);

const byTime = (one: QuizQuestion, other: QuizQuestion): number => one.fromMs - other.fromMs;

function leaders(explained: readonly Entry[]): readonly QuizQuestion[] {
  return listElections(explained).elections.flatMap(({ fromMs, untilMs, leader }) => {
    if (untilMs === null || leader === null) return [];
    // The question expires when the winner enters LEADING, because the diagram then shows the
    // answer.
    const won = explained.find(
      ({ atMs, record: { event, sid } }) =>
        atMs >= fromMs && Number(sid) === leader && isState(event, 'LEADING'),
    );
    const question = 'Which server will win the election?';
    const because = `Server ${leader} won.`;
    const seenMs = won?.atMs ?? untilMs;
    const right = String(leader);
    return [{ kind: 'leader', fromMs, untilMs: seenMs, question, choices: null, right, because }];
  });
}

const DIFF = 'Send what is missing';
const TRUNC = 'Truncate its log';
const SNAP = 'Send a snapshot';

/** Asks how a returning server is synchronized with the leader. */
function syncs(explained: readonly Entry[]): readonly QuizQuestion[] {
  return explained.flatMap(({ record: { event }, atMs, why }, index) => {
    if (event.type !== 'syncChosen' || event.learnerZxid === event.leaderZxid) return [];
    const { learner, sync } = event;
    const cameBack = explained
      .slice(0, index)
      .findLast(({ record }) => record.sid === learner && isState(record.event, 'LOOKING'));
    if (cameBack === undefined) return [];
    const right = sync === 'SNAP' ? SNAP : sync === 'DIFF' ? DIFF : TRUNC;
    return [
      {
        kind: 'sync',
        fromMs: cameBack.atMs,
        untilMs: atMs,
        question: `Server ${learner} is back. How will the leader sync it?`,
        choices: [DIFF, TRUNC, SNAP],
        right,
        because: why === null ? '' : wordExplanation(why).sentence,
      },
    ];
  });
}

/**
 * Returns the membership, or null during a reconfiguration, when an answer would depend on which servers know of the
 * change.
 */
const settledMembership = (why: Entry['why']): Membership | null =>
  why?.membership.nextVoters === null ? why.membership : null;

/** Asks which side of a partition keeps serving. */
function sides(explained: readonly Entry[]): readonly QuizQuestion[] {
  return explained.flatMap(({ record: { event }, atMs: fromMs, why }, index) => {
    const membership = settledMembership(why);
    if (event.type !== 'deed' || event.parsed?.verb !== 'partition' || membership === null)
      return [];
    const quorum = membership.quorumSize;
    const groups = completeGroups(event.parsed.groups, membership.voters);
    const later = explained.slice(index + 1);
    const end = later.findIndex(({ record }) => record.event.type === 'deed');
    const during = end < 0 ? later : later.slice(0, end);
    const seen = during.find(({ record }) => isState(record.event, 'LOOKING'));
    if (seen === undefined) return [];
    const side = groups.find((group) => membership.isQuorum(group));
    const next = during.find(({ record }) => record.event.type === 'established');
    if (next !== undefined && side?.includes(Number(next.record.sid)) !== true) return [];
    return [
      {
        kind: 'sides',
        fromMs,
        untilMs: seen.atMs,
        question: 'Which side will keep accepting writes?',
        choices: [...groups.map(serverListTitle), NO_SIDE],
        right: side === undefined ? NO_SIDE : serverListTitle(side),
        because:
          side === undefined
            ? `No side has a quorum, ${quorum} of ${membership.voterCount} servers.`
            : `Only one side has a quorum, ${quorum} of ${membership.voterCount} servers.`,
      },
    ];
  });
}

/** Asks whether clients can still write after a follower has left or the quorum is lost. */
function quorumLosses({ explained, hereBefore }: QuizInput): readonly QuizQuestion[] {
  const here = new Set(hereBefore);
  const questions: QuizQuestion[] = [];
  let leader: number | null = null;
  for (const [index, { record, atMs: fromMs, why }] of explained.entries()) {
    leader = leaderIn({ record }) ?? leader;
    const gone = readPresence(here, record);
    const membership = settledMembership(why);
    if (gone === null || membership?.isVoter(gone) !== true) continue;
    const quorum = membership.quorumSize;
    const left = membership.countVoters(here);
    const hasQuorum = left >= quorum;
    // Do not ask if the leader itself has left and a quorum remains. Writes then pause for an
    // election, so both answers could be defended.
    if (leader === null || left + 1 < quorum || (hasQuorum && gone === leader)) continue;
    const next = explained
      .slice(index + 1)
      .find(({ record: { event: later } }) => later.type === 'presence' || changesService(later));
    if (next !== undefined && hasQuorum && changesService(next.record.event)) continue;
    questions.push({
      kind: 'serves',
      fromMs,
      untilMs: next?.atMs ?? Infinity,
      question: `Server ${gone} is unavailable. Can clients still write?`,
      choices: [YES, NO],
      right: hasQuorum ? YES : NO,
      because: `That leaves ${left} of ${membership.voterCount} servers, and a write needs ${quorum}.`,
    });
  }
  return questions;
}

/**
 * After a failover, asks who will succeed the new leader. An election is too fast to ask about
 * while it runs. So the question is asked in advance, and gets its answer if that leader leaves.
 */
function successors({ explained, hereBefore }: QuizInput): readonly QuizQuestion[] {
  const here = new Set(hereBefore);
  const questions: QuizQuestion[] = [];
  let leader: number | null = null;
  const settle = (untilMs: number, right: string, because: string): void => {
    const last = questions.at(-1);
    if (last?.right === null) questions.splice(-1, 1, { ...last, untilMs, right, because });
  };
  for (const { record, atMs: fromMs, why } of explained) {
    const gone = readPresence(here, record);
    const membership = settledMembership(why);
    if (gone !== null && gone === leader && membership?.isQuorum(here) === false) {
      const because = `That leaves ${membership.countVoters(here)} of ${membership.voterCount} servers, and an election needs ${membership.quorumSize}.`;
      settle(fromMs, NO_LEADER_CHOICE, because);
    }
    const next = leaderIn({ record });
    if (next === null || next === leader) continue;
    settle(fromMs, String(next), `Server ${next} won.`);
    if (leader !== null) {
      const question = `Server ${next} is the leader now. Who will take over if it fails too?`;
      const open = { fromMs, untilMs: Infinity, question, right: null, because: '' };
      questions.push({ kind: 'next', choices: null, ...open });
    }
    leader = next;
  }
  return questions;
}

const changesService = (event: ProbeEvent): boolean =>
  isState(event, 'LOOKING') || (event.type === 'serving' && !event.serving);

const AT_ONCE = 'Deleted at once';
const LATER = 'Deleted later';
const STAYS = 'It stays';

/** Asks what happens to an ephemeral znode when its client is disconnected. */
function ephemerals(explained: readonly Entry[]): readonly QuizQuestion[] {
  return explained.flatMap(({ record: { event }, atMs: fromMs }, index) => {
    if (event.type !== 'disconnected') return [];
    const { sessionId } = event;
    const later = explained.slice(index + 1).filter(({ record }) => isOf(record.event, sessionId));
    const closed = later
      .map(({ record }) => record.event)
      .find((each) => each.topic === 'session' && each.type === 'closed');
    const next = later.find(
      ({
        record: {
          event: { type },
        },
      }) => type === 'reattached' || type === 'closed',
    );
    if (closed === undefined || next === undefined) return [];
    const { ephemerals: paths, expired } = closed;
    const [path] = paths;
    const comesBack = next.record.event.type === 'reattached';
    if (path === undefined || (!comesBack && expired !== true)) return [];
    return [
      {
        kind: 'ephemerals',
        fromMs,
        untilMs: next.atMs,
        question: `The client that owns the ephemeral znode ${pathText(path)} was disconnected. What will happen to the znode?`,
        choices: [AT_ONCE, LATER, STAYS],
        right: comesBack ? STAYS : LATER,
        because: comesBack
          ? 'The client reconnected before its session expired.'
          : 'It stays until the session expires, because the client might still reconnect.',
      },
    ];
  });
}

const isOf = (event: ProbeEvent, session: SessionId): boolean =>
  event.topic === 'session' && event.sessionId === session;

const isState = (event: ProbeEvent, state: EventOf<'state'>['state']): boolean =>
  event.topic === 'peer' && event.type === 'state' && event.state === state;

/** Updates the set of present servers. Returns the one that left with this event, or null. */
function readPresence(present: Set<number>, { event, sid }: ProbeRecord): number | null {
  if (event.type === 'state') present.add(Number(sid));
  if (event.type !== 'presence') return null;
  const peer = Number(event.peer);
  if (event.state !== 'here') return present.delete(peer) ? peer : null;
  present.add(peer);
  return null;
}
