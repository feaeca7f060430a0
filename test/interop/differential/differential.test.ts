/**
 * Plays the same random conversations against Apache ZooKeeper and Tabkeeper, and compares every
 * reply. By default the scripts are the same every time, so a failure is caused by the change under
 * test. To search for more differences, set TABKEEPER_DIFFERENTIAL_SEED to `random` or a number (it
 * is printed), and TABKEEPER_DIFFERENTIAL_SECONDS to the time for each shape.
 * TABKEEPER_DIFFERENTIAL_PATH jumps to the script that a failure names.
 */

import * as fc from 'fast-check';
import { afterEach, expect, test } from 'vitest';
import { firstDifference } from './compare.ts';
import type { Outcome } from './conversation.ts';
import { met, scriptBase, withoutKnown } from './known.ts';
import { Pair, type Shape } from './pair.ts';
import { script, type Step } from './scripts.ts';

const DEFAULT_SEED = 20_261_125;
const DEFAULT_SCRIPT_COUNT = 150;
/** Time for the scripts. A slow machine plays fewer, but at least `MIN_SCRIPT_COUNT`. */
const DEFAULT_SECONDS = 40;
const MIN_SCRIPT_COUNT = 5;
/** More than any machine can play. */
const MAX_SCRIPTS_PER_SECOND = 50;
/**
 * A 3.8.0 ensemble leaves a `sync` unanswered about once in a few hundred scripts, and answers it
 * the next time. A script is played at most this many times to get that reply.
 */
const MAX_PLAY_COUNT = 3;

let pair: Pair | null = null;
let scriptCount = 0;

afterEach(async () => {
  await pair?.close();
  pair = null;
});

function expectPassed<Steps>(details: fc.RunDetails<[Steps]>): void {
  const report = details.failed
    ? `TABKEEPER_DIFFERENTIAL_SEED=${details.seed} TABKEEPER_DIFFERENTIAL_PATH=${details.counterexamplePath}\n` +
      `${fc.stringify(details.counterexample?.[0])}\n${String(details.errorInstance)}`
    : '';
  // As the message, because a test that passes on its retry keeps only that, and a value would be cut short there.
  expect(details.failed, report).toBe(false);
}

const SHAPES: readonly Shape[] = ['alone', 'ensemble'];

test.for(SHAPES)(
  'both implementations give the same replies: %s',
  { timeout: 1_000_000 },
  async (shape) => {
    const { seed, path, numRuns, seconds } = readSettings();
    console.log(`differential, ${shape}: TABKEEPER_DIFFERENTIAL_SEED=${seed}`);
    scriptCount = 0;
    await replacePair(shape);
    const endMs = performance.now() + seconds * 1_000;
    await fc.assert(
      fc.property(script, async (steps) => {
        if (scriptCount >= MIN_SCRIPT_COUNT && performance.now() > endMs) return;
        const { apache, tabkeeper } = await playAnswered(withoutKnown(steps), shape);
        const found = firstDifference(apache, tabkeeper);
        if (found === null) return;
        // Their data may differ from here on.
        await replacePair(shape);
        throw new Error(found);
      }),
      {
        seed,
        ...path,
        numRuns,
        noDefaultPlugins: true,
        plugins: [() => ({ onAllRunsComplete: expectPassed })],
      },
    );
    console.log(`differential, ${shape}: ${scriptCount} scripts`);
  },
);

test('the random scripts hit every known difference', async () => {
  for (const steps of await fc.sample(script, { seed: 1, numRuns: 2_000 })) withoutKnown(steps);
  const idle = [...met].filter(([id, count]) => count === 0 && id !== 'check-watches');
  expect(idle).toEqual([]);
});

test('a null path in a multi is known also if two stray parts happen to encode it', () => {
  const parts = [13, -1].map((code) => ({ op: 'stray', code }) as const);
  const before = met.get('unreadable-writes') ?? 0;
  const step = { kind: 'batch', session: 0, operations: [{ op: 'multi', parts }] } as const;
  expect([withoutKnown([step]), met.get('unreadable-writes')]).toEqual([[], before + 1]);
});

async function playAnswered(steps: readonly Step[], shape: Shape): ReturnType<Pair['play']> {
  for (let playCount = 1; ; playCount += 1) {
    const now = await freshPair(shape);
    scriptCount += 1;
    const heard = await now.play(steps, scriptBase(scriptCount));
    const isUnanswered = isSilent(heard.apache) && !isSilent(heard.tabkeeper);
    const mustPlayAgain = isUnanswered || now.mayHaveRemovedNodes;
    if (!mustPlayAgain || playCount === MAX_PLAY_COUNT) return heard;
    const why = isUnanswered ? 'Apache left it without an answer' : 'it took too long';
    console.log(`differential, ${shape}: script ${scriptCount} is played again, as ${why}`);
    await replacePair(shape);
  }
}

const isSilent = (outcomes: readonly Outcome[]): boolean =>
  outcomes.some(({ heard }) => heard.some(({ end }) => end === 'silence'));

interface RunSettings {
  readonly seed: number;
  readonly path: { path?: string };
  readonly numRuns: number;
  readonly seconds: number;
}

function readSettings(): RunSettings {
  const env = (name: string): string | undefined => process.env[`TABKEEPER_DIFFERENTIAL_${name}`];
  const [seed, path, seconds] = [env('SEED'), env('PATH'), env('SECONDS')];
  return {
    seed: seed === 'random' ? Math.trunc(Math.random() * 2 ** 31) : Number(seed ?? DEFAULT_SEED),
    path: path === undefined ? {} : { path },
    numRuns:
      seconds === undefined ? DEFAULT_SCRIPT_COUNT : Number(seconds) * MAX_SCRIPTS_PER_SECOND,
    seconds: Number(seconds ?? DEFAULT_SECONDS),
  };
}

async function freshPair(shape: Shape): Promise<Pair> {
  return pair === null || pair.isOld ? replacePair(shape) : pair;
}

async function replacePair(shape: Shape): Promise<Pair> {
  await pair?.close();
  pair = await Pair.start(shape);
  return pair;
}
