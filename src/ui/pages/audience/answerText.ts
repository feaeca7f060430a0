/**
 * What a phone says about its own answer. An answer counts as given only once a server has stored
 * it. Pure.
 */

import type { AnswerState, OwnAnswer } from '../../../room/audience/answerer.ts';

const WHILE_OPEN: Readonly<Record<AnswerState, string>> = {
  unconfirmed: 'Sending your answer. It counts once a majority of the servers has stored it.',
  stored: 'Your answer is stored. You can change it until the speaker ends the question.',
  full: 'This poll is full, so your answer was not stored.',
  refused: 'The leader refused your answer. Tap it to try again.',
};

/** The speaker has stopped sharing the room, so the phone cannot send another answer. */
const WHILE_SHUT_OUT: Readonly<Record<AnswerState, string>> = {
  unconfirmed: 'No server has confirmed your answer.',
  stored: 'Your answer is stored.',
  full: WHILE_OPEN.full,
  refused: 'The leader refused your answer.',
};

const AFTERWARDS: Readonly<Record<Exclude<AnswerState, 'stored'>, string>> = {
  unconfirmed: 'No server confirmed your answer before the question ended.',
  full: 'The poll was full, so your answer was not stored.',
  refused: 'The leader refused your answer.',
};

export const describeOwnAnswer = (own: OwnAnswer | null, isShutOut: boolean): string =>
  own === null ? 'Answers are anonymous.' : (isShutOut ? WHILE_SHUT_OUT : WHILE_OPEN)[own.state];

/** `right` is the index of the correct option, if there is one. */
export function describeVerdict(
  options: readonly string[],
  right: number | null,
  own: OwnAnswer | null,
): string {
  const answer = right === null ? undefined : options[right];
  const result =
    answer === undefined
      ? 'The question has ended without an answer.'
      : `The answer is: ${answer}.`;
  if (own === null) return result;
  if (own.state !== 'stored') return `${result} ${AFTERWARDS[own.state]}`;
  if (answer === undefined) return result;
  return own.option === right ? 'You were right!' : `Not this time. ${result}`;
}
