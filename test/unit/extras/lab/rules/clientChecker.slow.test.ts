import { expect, it } from 'vitest';
import { parseRun } from '../../../../../src/extras/lab/runText.ts';
import { SimRandom } from '../../../../../src/platform/sim/simRandom.ts';
import { play } from './play.ts';

const SEEDS_COUNT = 100;

/** Clients write and read the same znodes while servers and links fail and recover. No disk is wiped, because that can lose acknowledged writes. */
function randomRun(seed: number): string {
  const random = new SimRandom(seed, 'run');
  const lines = ['tabkeeper run 1', `ensemble 3 1 seed=${seed}`, '@0 start 1 2 3 4'];
  let timeMs = 300;
  const add = (pauseMs: number, ...commands: readonly string[]): void => {
    timeMs += random.integer(1, pauseMs);
    for (const command of commands) lines.push(`@${timeMs} ${command}`);
  };
  const ask = (count: number): void => {
    for (let at = 0; at < count; at++) add(random.pick([5, 400]), request(random, lines.length));
  };
  add(10, 'client alice 1', 'client bob 3');
  ask(5);
  add(100, fault(random));
  ask(5);
  add(2_000, 'thaw 1 2 3', 'heal', 'start 1 2 3');
  add(1_500, `client alice ${random.integer(1, 4)}`);
  ask(5);
  return lines.join('\n');
}

function request(random: SimRandom, data: number): string {
  const client = random.pick(['alice', 'bob']);
  const path = random.pick(['/a', '/b']);
  return random.pick([
    `create ${client} ${path} ${data}`,
    `create ${client} ${path} ${data} ephemeral`,
    `set ${client} ${path} ${data}`,
    `delete ${client} ${path}`,
    `read ${client} ${path}`,
    `read ${client} ${path}`,
  ]);
}

function fault(random: SimRandom): string {
  const [one, other, third] = random.shuffle([1, 2, 3]);
  return random.pick([
    `crash ${one}`,
    `crash ${one} ${other}`,
    `powerOff ${one}`,
    'powerOff 1 2 3',
    `freeze ${one}`,
    `partition ${one} | ${other} ${third}`,
    `partition ${one} 4 | ${other} ${third}`,
    `hold ${one} > ${other}`,
    `break ${one} ${other}`,
    `slow ${one} ${other} ${random.integer(1, 100)}`,
    `disk ${one} slow`,
  ]);
}

it('reports no violation under random faults while all rules are on', () => {
  for (let seed = 1; seed <= SEEDS_COUNT; seed++) {
    const run = randomRun(seed);
    expect(play(parseRun(run)), run).toEqual({ violations: [], broken: [] });
  }
});
