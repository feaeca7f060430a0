/** Seeded attempts at a challenge: its faults in random variations, among all kinds of request from several clients. */

import {
  buildChallengeRun,
  type Challenge,
} from '../../../../../src/extras/lab/challenges/challenge.ts';
import { parseRun } from '../../../../../src/extras/lab/runText.ts';
import { formatRun } from '../../../../../src/inspect/runs/formatRun.ts';
import type { Run } from '../../../../../src/inspect/runs/run.ts';
import { SimRandom } from '../../../../../src/platform/sim/simRandom.ts';

/** Few values, so that they repeat. */
export function drawWrite(random: SimRandom, client: string, path: string): string {
  const value = random.pick([41, 42]);
  return random.pick([
    `set ${client} ${path} ${value}`,
    `set ${client} ${path} ${value}`,
    `delete ${client} ${path}`,
    `create ${client} ${path} ${value}`,
    `create ${client} /other ${value}`,
    `create ${client} /other ${value} ephemeral`,
    `create ${client} /queue- ${value} sequential`,
  ]);
}

export function drawAnswer(challenge: Challenge, seed: number): Run {
  const random = new SimRandom(seed, challenge.id);
  const lines: string[] = [];
  let timeMs = 600;
  const add = (maxPauseMs: number, ...commands: readonly string[]): void => {
    timeMs += Math.round(100 * random.between(0, maxPauseMs)) / 100;
    for (const command of commands) lines.push(`@${timeMs.toFixed(2)} ${command}`);
  };
  const clients = ['Alice', 'Bob', 'Carol'];
  const path = challenge.id === 'two-owners' ? '/lock' : '/hello';
  const write = (): string => drawWrite(random, random.pick(['Alice', ...clients]), path);
  const maybeWrite = (maxPauseMs: number): void => {
    for (let left = random.integer(0, 2); left > 0; left--) add(maxPauseMs, write());
  };
  const wait = (ms: number): void => void (timeMs += ms);
  for (const client of clients) {
    if (challenge.script.some(([, command]) => command.startsWith(`client ${client} `))) continue;
    add(1, `client ${client} ${random.pick(challenge.id === 'lost-write' ? [1, 3] : [1, 2, 3])}`);
  }
  wait(50);
  const [one, other, third] = random.shuffle([1, 2, 3]);
  if (challenge.id !== 'two-owners') maybeWrite(5);
  wait(10);
  switch (challenge.id) {
    case 'one-cut':
    case 'observers':
      add(
        5,
        random.pick(
          challenge.voters === 4
            ? [
                'partition 1 2 | 3 4',
                `partition ${one} 4 | ${other} ${third}`,
                `crash ${one}`,
                'freeze 4',
              ]
            : [
                `crash ${one} ${other}`,
                `freeze ${one} ${other}`,
                `crash ${one} 4`,
                `powerOff ${one} ${other}`,
              ],
        ),
      );
      maybeWrite(1_000);
      if (random.chance(0.4)) add(4_000, 'heal', 'start 1 2 3', 'thaw 1 2 3');
      break;
    case 'all-crash':
      add(500, 'crash 1 2 3');
      add(random.pick([1, 600]), 'start 1 2 3');
      if (random.chance(0.5)) add(1, 'read Alice /load');
      break;
    case 'two-leaders':
      add(5, random.pick(['freeze 3', `freeze ${one}`, 'partition 3 | 1 2']));
      maybeWrite(1_000);
      add(3_000, 'thaw 1 2 3');
      break;
    case 'read-the-past':
      if (random.chance(0.7)) add(1, random.pick(['hold 1 3', 'slow 1 3 3']));
      for (let left = 3; left > 0; left--) {
        add(5, write());
        add(4, `read ${random.pick(clients)} ${path}`);
      }
      break;
    case 'lost-tail':
      add(1, random.pick(['partition 3 | 1 2', 'partition 3 | 1 2', `crash ${one}`, 'crash 1 2']));
      add(5, drawWrite(random, 'Alice', path));
      wait(random.pick([200, 2_400, 2_400]));
      maybeWrite(300);
      add(600, 'heal', 'start 1 2 3');
      break;
    case 'two-owners':
      add(5, random.pick(['freeze Alice', 'freeze Alice', 'leave Alice', 'expire Alice', write()]));
      wait(random.pick([1_000, 4_500, 4_500]));
      if (random.chance(0.3)) add(5, 'thaw Alice');
      add(600, `create ${random.pick(['Bob', 'Carol'])} /lock mine ephemeral`);
      break;
    case 'first-leader':
      if (random.chance(0.5)) add(1, 'hold 2 3');
      add(1, write());
      add(2, 'crash 3');
      break;
    case 'no-answer':
      add(1, drawWrite(random, 'Alice', path));
      add(1.5, random.pick(['crash 2', 'crash 3', 'cut Alice', 'break 2 3', 'partition 3 | 1 2']));
      if (random.chance(0.5)) add(2_000, 'heal', 'start 1 2 3');
      maybeWrite(1_000);
      break;
    default:
      if (random.chance(0.6)) {
        add(1, 'start 2');
        wait(600);
        add(1, 'crash 2');
        add(5, write());
        wait(10);
      }
      add(5, random.pick(['wipe 1', 'wipe 1', 'wipe 3', 'crash 1']));
      add(5, 'start 1 2 3');
  }
  return parseRun(`${formatRun(buildChallengeRun(challenge))}${lines.join('\n')}`);
}
