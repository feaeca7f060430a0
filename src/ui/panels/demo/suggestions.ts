/** The four things to try in the demo, and the repair after them. Pure. */

import type { Fault } from '../../../core/ports/command.ts';
import { sessionIdToString } from '../../../core/wire/ids.ts';
import { majorityOf } from '../../../events/recording/index.ts';
import { SESSION_TIMEOUT_MS } from '../../../room/demo/participant.ts';
import { COLOURS } from './colours.ts';
import type { Scene } from './demoHeadline.ts';

export const SUGGESTION_COUNT = 4;
/** The crashed leader returns by itself, so that the next suggestions find every server. */
const CRASH_MS = 10_000;
/**
 * How long the only worker is cut off. It must be long enough for the session to expire, and
 * servers check sessions only every 2 s.
 */
const LONE_CUT_MS = SESSION_TIMEOUT_MS + 5_000;

export type SuggestedAction =
  | { readonly fault: Fault; readonly durationMs: number }
  | { readonly colour: string };

export interface Suggestion {
  readonly button: string;
  readonly text: string;
  /** Null while the suggestion cannot be tried. */
  readonly action: SuggestedAction | null;
}

export interface Voters {
  readonly count: number;
  /** The running voters. This tab's own server comes last, so that it stays up. */
  readonly running: readonly number[];
  /** Whether a voter is down and about to restart by itself. */
  readonly isRestarting: boolean;
}

export const HEAL: Suggestion = {
  button: 'Heal everything',
  text: 'Every fault ends, and the count goes on.',
  action: { fault: { verb: 'heal' }, durationMs: Infinity },
};

/**
 * Whether a leader serves and a present worker holds the lock. After a suggestion's fault, the demo
 * has shown the whole outcome once this is true again.
 */
export const isAtRest = ({ snapshot, leader, hasMajority, holderAbsence }: Scene): boolean =>
  leader !== null && hasMajority && snapshot.queue.length > 0 && holderAbsence === null;

/** Returns null when all have been tried. */
export function suggest(
  scene: Scene,
  voters: Voters,
  step = scene.snapshot.step,
): Suggestion | null {
  const { snapshot, leader, hasMajority, successor } = scene;
  const [holder] = snapshot.queue;
  // Offer no suggestion while the holder is absent. The lock is then about to move anyway, which
  // would be mistaken for the suggestion's effect.
  const isReady = isAtRest(scene) && leader !== null && holder !== undefined;
  const colours = [...COLOURS.keys()];
  const colour = colours[(colours.indexOf(snapshot.colour ?? '') + 1) % colours.length] ?? '';
  const servers = voters.running.slice(0, voters.running.length - majorityOf(voters.count) + 1);
  const isQuorumAtStake = voters.running.length === majorityOf(voters.count);
  const suggestions: readonly Suggestion[] = [
    {
      button: 'Crash the leader’s server',
      text: isQuorumAtStake
        ? `Without the leader’s server there is no quorum for ${CRASH_MS / 1000} s. Does the lock move?`
        : `Does the lock move if the leader’s server is down for ${CRASH_MS / 1000} s?`,
      action: isReady
        ? { fault: { verb: 'crash', servers: [leader.sid] }, durationMs: CRASH_MS }
        : null,
    },
    {
      button: 'Cut off the lock’s holder',
      text:
        successor === null
          ? `A session expires after ${SESSION_TIMEOUT_MS / 1000} s of silence. The only worker returns after ${LONE_CUT_MS / 1000} s. Is the lock still there?`
          : `A session expires after ${SESSION_TIMEOUT_MS / 1000} s of silence. Who gets the lock then?`,
      action: isReady
        ? {
            fault: { verb: 'cut', client: sessionIdToString(holder.session) },
            durationMs: successor === null ? LONE_CUT_MS : Infinity,
          }
        : null,
    },
    {
      button: 'Change the colour',
      text: 'Every worker watches one znode. Who will see the change?',
      action: isReady ? { colour } : null,
    },
    {
      button: 'Lose the quorum',
      text: 'This crashes servers until no majority is left. Is any job lost?',
      action:
        leader !== null && hasMajority && !voters.isRestarting
          ? { fault: { verb: 'crash', servers }, durationMs: Infinity }
          : null,
    },
  ];
  return suggestions[step] ?? null;
}
