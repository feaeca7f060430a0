/** Checks that a run starts like its challenge: the same servers, seed and commands. Pure. */

import { excerpt } from '../../../core/base/userText.ts';
import type { Run, RunSetup } from '../../../inspect/runs/run.ts';
import { type Challenge, buildChallengeRun } from './challenge.ts';

/**
 * Returns a message if the run's setup or first commands differ from the challenge's, or if the run reseeds. Returns
 * null otherwise.
 */
export function findChallengeMismatch(
  challenge: Challenge,
  { setup, commands, disks }: Run,
): string | null {
  const opening = buildChallengeRun(challenge);
  const change = changedSetup(setup, opening.setup);
  if (change !== null) return change;
  if (disks !== undefined)
    return 'This run starts with data on its disks, but the challenge starts with empty disks.';
  const isSame = opening.commands.every(
    ({ timeMs, command }, at) =>
      commands[at]?.command === command && commands[at].timeMs === timeMs,
  );
  if (!isSame) return 'This run does not start with the challenge’s opening commands.';
  return commands.some(({ command }) => command.startsWith('reroll'))
    ? 'This run reseeds the random generator (reroll), which a challenge does not allow.'
    : null;
}

function changedSetup(is: RunSetup, asked: RunSetup): string | null {
  if (is.withoutRule !== asked.withoutRule) {
    return `This run disables a ZooKeeper rule (${excerpt(String(is.withoutRule))}), which a challenge does not allow.`;
  }
  if (is.readOnlyMode === true) {
    return 'This run uses read-only mode, which a challenge does not allow.';
  }
  if (is.sasl === true) return 'This run uses SASL, which a challenge does not allow.';
  if (is.reconfig === true) {
    return 'This run uses reconfiguration, which a challenge does not allow.';
  }
  if (serversText(is) !== serversText(asked)) {
    return `This run has ${serversText(is)}, but the challenge has ${serversText(asked)}.`;
  }
  if (is.seed !== asked.seed) {
    return `This run uses seed ${is.seed}, but the challenge uses seed ${asked.seed}.`;
  }
  return is.pace === asked.pace
    ? null
    : `This run uses pace=${is.pace}, but the challenge uses pace=${asked.pace}.`;
}

function serversText({ participantCount, observerCount }: RunSetup): string {
  const voters = `${participantCount} voting ${participantCount === 1 ? 'server' : 'servers'}`;
  return observerCount === 0 ? voters : `${voters} and ${observerCount} more`;
}
