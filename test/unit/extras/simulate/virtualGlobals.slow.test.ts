/** Timers, clocks and random sources are virtual during a run, and nothing outside the run notices. */

import { afterEach, expect, test, vi } from 'vitest';
import type { Program } from '../../../../src/extras/simulate/program.ts';
import { failureOf, passOf } from './helpers.ts';
import { lock } from './programs.ts';

const globals = (): unknown[] => [
  ...[
    'setTimeout',
    'clearTimeout',
    'setInterval',
    'setImmediate',
    'queueMicrotask',
    'Date',
    'fetch',
  ].map((name) => Reflect.get(globalThis, name)),
  Reflect.get(performance, 'now'),
  Reflect.get(Math, 'random'),
  Reflect.get(crypto, 'randomUUID'),
  Reflect.get(AbortSignal, 'timeout'),
  ...process.listeners('unhandledRejection'),
  ...process.listeners('uncaughtException'),
];

afterEach(() => void vi.useRealTimers());

test('timers and clocks follow virtual time', async () => {
  const seen: unknown[] = [];
  await passOf(async ({ sleep }) => {
    const [startMs, startDate] = [performance.now(), Date.now()];
    const note = (what: string): number =>
      seen.push([what, Math.round(performance.now() - startMs)]);
    const interval = setInterval(note, 40_000, 'interval');
    setTimeout(() => clearInterval(interval), 90_000);
    clearTimeout(Number(setTimeout(note, 1, 'cancelled')));
    setImmediate(note, 'immediate');
    AbortSignal.timeout(100_000).addEventListener('abort', () => note('abort'));
    await sleep(200_000);
    seen.push(new Date().getTime() - startDate, new Date(5).getTime());
  });
  expect(seen).toEqual([
    ['immediate', 0],
    ['interval', 40_000],
    ['interval', 80_000],
    ['abort', 100_000],
    200_000,
    5,
  ]);
});

test('random sources depend on the seed alone', async () => {
  const draw = async (seed: number): Promise<unknown[]> => {
    const values: unknown[] = [];
    await passOf(
      ({ random }) =>
        values.push(
          Math.random(),
          random(0, 1e9),
          crypto.randomUUID(),
          crypto.getRandomValues(new Uint32Array(1))[0],
        ),
      { runs: 1, seed },
    );
    return values;
  };
  const [one, again, other] = [await draw(1), await draw(1), await draw(2)];
  expect(again).toEqual(one);
  expect(other.filter((value) => one.includes(value))).toEqual([]);
});

test('the globals are restored after a pass and after a failure, and are real in onProgress', async () => {
  const before = globals();
  await passOf(() => {}, { runs: 2, onProgress: () => expect(globals()).toEqual(before) });
  await failureOf(({ assert }) => assert(false));
  expect(globals()).toEqual(before);
});

test("a test's fake timers neither stop a search nor are changed by it", async () => {
  vi.useFakeTimers();
  const before = globals();
  const fired = vi.fn<() => void>();
  setTimeout(fired, 1_000);
  const waits: Program = () => new Promise((resolve) => setTimeout(resolve, 5_000));
  await passOf(waits);
  expect((await failureOf(lock('createAgain'))).kind).toBe('deadlock');
  expect(globals()).toEqual(before);
  expect(fired).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1_000);
  expect(fired).toHaveBeenCalledOnce();
});

test('overlapping searches give the same results as separate ones, and other code keeps the real globals', async () => {
  const find = (seed: number) => failureOf(lock('createAgain'), { seed });
  const separate = [await find(1), await find(2)];
  const seenDates = new Set<unknown>();
  const timer = setInterval(() => seenDates.add(Date), 1);
  const overlapping = await Promise.all([find(1), find(2)]);
  clearInterval(timer);
  expect(overlapping).toEqual(separate);
  expect([...seenDates]).toEqual([Date]);
});
