/**
 * Generates variations of a rule's example run, with different timing, servers and seed, and
 * sometimes one command added or removed. Not every variation causes a violation.
 */

import { SimRandom } from '../../../platform/sim/simRandom.ts';
import { UNRESOLVED_EVENT_COUNT } from '../../../inspect/runs/timedCommand.ts';
import type { Run } from '../../../inspect/runs/run.ts';
import { type Rule, buildRuleExampleRun } from './rules.ts';

/** The range of factors by which the pauses between commands are scaled. */
const PAUSE_FACTORS = [0.6, 1.6] as const;
/**
 * Probability of shuffling the server ids. It is below 1 because many scripts rely on the highest id winning the first
 * election.
 */
const SHUFFLE_PROBABILITY = 0.5;
const REMOVE_PROBABILITY = 0.15;
const ADD_PROBABILITY = 0.5;
/**
 * The range of added link delays: long enough to reorder messages, but short enough for the ensemble to keep working.
 */
const SLOW_LINK_MS = [1, 30] as const;

/** Returns a run with the rule turned off. The same seed always gives the same run. */
export function generateRuleVariation(rule: Rule, seed: number): Run {
  const random = new SimRandom(seed, `variation of ${rule.id}`);
  const { setup, commands } = buildRuleExampleRun(rule, false);
  const voters = upTo(rule.voters);
  const observers = upTo(rule.observers ?? 0).map((each) => rule.voters + each);
  const newSids = random.chance(SHUFFLE_PROBABILITY)
    ? [...random.shuffle(voters), ...random.shuffle(observers)]
    : [...voters, ...observers];
  // Some commands cannot be removed: the first one starts the servers, and later commands refer to the clients and
  // servers that `client` and `join` add.
  const removable = commands.filter(
    ({ command }, at) => at > 0 && !/^(client|join) /.test(command),
  );
  const removed = random.chance(REMOVE_PROBABILITY) ? random.pick(removable) : null;
  const lines: { timeMs: number; command: string }[] = [];
  let [previousMs, timeMs] = [0, 0];
  for (const timed of commands) {
    timeMs += Math.round((timed.timeMs - previousMs) * random.between(...PAUSE_FACTORS));
    previousMs = timed.timeMs;
    if (timed !== removed) lines.push({ timeMs, command: renumberServers(timed.command, newSids) });
  }
  if (random.chance(ADD_PROBABILITY)) {
    const at = random.integer(1, lines.length);
    const [one = 1, other = 1] = random.shuffle(voters);
    const command = random.pick([
      `slow ${one} ${other} ${random.integer(...SLOW_LINK_MS)}`,
      `break ${one} ${other}`,
      `disk ${one} slow`,
    ]);
    lines.splice(at, 0, { timeMs: lines[at - 1]?.timeMs ?? 0, command });
  }
  return {
    setup: { ...setup, seed },
    commands: lines.map((line) => ({ ...line, eventCount: UNRESOLVED_EVENT_COUNT })),
  };
}

const upTo = (count: number): readonly number[] =>
  Array.from({ length: count }, (_, index) => index + 1);

/** Commands without server ids. Numbers in them are client data and must not be replaced. */
const CLIENT_COMMAND = /^(?:create|set|delete|read|leave) /;

const renumberServers = (command: string, newSids: readonly number[]): string =>
  CLIENT_COMMAND.test(command)
    ? command
    : command.replace(/(?<= )\d+(?= |$)/g, (sid) => String(newSids[Number(sid) - 1] ?? sid));
