/** A challenge: a prepared ensemble, a task, and a limit on the number of faults. */

import { UNRESOLVED_EVENT_COUNT } from '../../../inspect/runs/timedCommand.ts';
import type { Run } from '../../../inspect/runs/run.ts';

export interface Challenge {
  /** Identifies the challenge in links. */
  readonly id: string;
  readonly name: string;
  readonly task: string;
  readonly hint: string;
  /** Shown once the challenge is solved. */
  readonly explanation: string;
  /** A run with more faults is not a solution. */
  readonly faultLimit: number;
  /** The fault count of the best known solution. */
  readonly bestFaultCount: number;
  readonly voters: number;
  readonly observers?: number;
  /** The commands that run before the player takes over. */
  readonly script: readonly (readonly [timeMs: number, command: string])[];
}

/** Delay between the last scripted command and the player's turn, so that clients receive their replies. */
const SETTLING_MS = 100;

/** The run that the player starts from. */
export const buildChallengeRun = ({ voters, observers = 0, script }: Challenge): Run => ({
  setup: {
    participantCount: voters,
    observerCount: observers,
    seed: 7,
    pace: 'quick',
    withoutRule: null,
  },
  commands: script.map(([timeMs, command]) => ({
    timeMs,
    eventCount: UNRESOLVED_EVENT_COUNT,
    command,
  })),
});

/** Returns the lab's initial view, which shows the moment when the player takes over. */
export const getChallengeStartView = (
  challenge: Challenge,
): { position: number; seenMs: number } => {
  const readyMs = getChallengeStartMs(challenge);
  return { position: readyMs, seenMs: readyMs };
};

/** The time when the player takes over. */
export const getChallengeStartMs = ({ script }: Challenge): number =>
  (script.at(-1)?.[0] ?? 0) + SETTLING_MS;
