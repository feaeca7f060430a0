/** Grades an answer: replays the run in its link, and reports whether it solves the challenge, or why not. */

import { InvalidRunLinkError, extractEncodedRun, decompressFromLink } from '../packedText.ts';
import type { Run } from '../../../inspect/runs/run.ts';
import { RunTextError } from '../runTextError.ts';
import { parseSharedRun, readSharedRun } from '../sharedRun.ts';
import type { SubmittedAnswer } from './answerList.ts';
import type { Challenge } from './challenge.ts';
import { CHALLENGES } from './challenges.ts';
import { findChallengeMismatch } from './findChallengeMismatch.ts';
import { checkChallenge } from './checkChallenge.ts';

export interface Grade {
  readonly name: string;
  /** Null if the challenge could not be determined. */
  readonly challenge: Challenge | null;
  readonly isSolved: boolean;
  /** The reason the answer was rejected, or an empty string if it solves the challenge. */
  readonly reason: string;
  /** Null if the run was not played. */
  readonly faultCount: number | null;
}

/** Grades one answer. If `asked` is not null, answers to any other challenge are rejected. */
export async function gradeAnswer(
  { name, link }: SubmittedAnswer,
  asked: Challenge | null,
): Promise<Grade> {
  const named = findChallengeById(CHALLENGE_IN_LINK.exec(link ?? '')?.[1] ?? '');
  const rejected = (reason: string, challenge = named): Grade => ({
    name,
    challenge,
    isSolved: false,
    reason,
    faultCount: null,
  });
  if (link === null) return rejected('There is no link to a run in this row.');
  try {
    const text = await decompressFromLink(/^[\w-]*/.exec(extractEncodedRun(link) ?? '')?.[0] ?? '');
    const { run } = readSharedRun(text);
    const matching = CHALLENGES.find((each) => findChallengeMismatch(each, run) === null) ?? null;
    const challenge = matching ?? named;
    if (challenge === null) return rejected('This run is not an answer to a challenge.');
    if (asked !== null && challenge !== asked) {
      return rejected(`This is an answer to another challenge, not to “${asked.name}”.`, challenge);
    }
    const problem = findChallengeMismatch(challenge, run);
    if (problem !== null) return rejected(problem, challenge);
    return { name, challenge, ...verdict(challenge, run, text) };
  } catch (error) {
    if (error instanceof InvalidRunLinkError || error instanceof RunTextError)
      return rejected(error.message);
    throw error;
  }
}

const CHALLENGE_IN_LINK = /[#&]challenge=([\w-]+)/;

export const findChallengeById = (id: string): Challenge | null =>
  CHALLENGES.find((each) => each.id === id) ?? null;

function verdict(
  challenge: Challenge,
  run: Run,
  text: string,
): Pick<Grade, 'isSolved' | 'reason' | 'faultCount'> {
  const last = checkChallenge(challenge, run).at(-1);
  const { isSolved = false, faultCount = 0, text: reason = '' } = last ?? {};
  if (isSolved) return { isSolved, reason: '', faultCount };
  const isOther = !parseSharedRun(text).isAsWritten;
  const why = isOther
    ? `${reason} The link was made with another version of Tabkeeper, where this run may behave differently.`
    : reason;
  return { isSolved, reason: why, faultCount };
}
