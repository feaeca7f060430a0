/** Each snippet runs on Node's real event loop and in a simulation, and must note the same things in the same order. */

import { AsyncLocalStorage } from 'node:async_hooks';
import { nextTick } from 'node:process';
import { PassThrough, Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { callbackify, promisify } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { failureOf, passOf } from './helpers.ts';

const tick = (): Promise<void> => new Promise((resolve) => process.nextTick(resolve));
const afterTimers = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, 1));

const SNIPPETS: Record<string, (note: (value: unknown) => void) => Promise<unknown>> = {
  async 'a chain of ticks ends before any timer'(note) {
    setTimeout(note, 1, 'timer');
    for (let count = 0; count < 100; count++) await new Promise((resolve) => nextTick(resolve));
    note('ticks');
  },
  async 'after a timer, ticks run before promises'(note) {
    setTimeout(() => {
      void Promise.resolve('promise').then(note);
      process.nextTick(note, 'tick');
    });
  },
  async 'streams and callbackify finish'(note) {
    await pipeline(Readable.from(['a', 'b']), new PassThrough(), async (chunks) => {
      for await (const chunk of chunks) note(String(chunk));
    });
    note(await promisify(callbackify(async () => 7))());
  },
  async 'a timer knows whether it has a reference, and is its own this'(note) {
    const timer = setTimeout(function (this: unknown) {
      note(this === timer);
    });
    const immediate = setImmediate(() => {});
    for (const each of [timer, immediate])
      note([each.hasRef(), each.unref().hasRef(), each.ref().hasRef()]);
    clearImmediate(immediate);
    note(immediate.hasRef());
  },
  async 'a timer can be cancelled in four ways, and refresh does not undo that'(note) {
    const start = (): NodeJS.Timeout => setTimeout(note, 1, 'cancelled');
    start().close().refresh();
    start()[Symbol.dispose]();
    clearTimeout(String(start()[Symbol.toPrimitive]()));
    clearInterval(start());
    setImmediate(note, 'cancelled')[Symbol.dispose]();
    const fired = setTimeout(note, 1, 'fired');
    await afterTimers();
    fired.refresh();
  },
  async 'a delay is a whole number of at least 1'(note) {
    for (const delay of [1.9, 1.1, 0]) setTimeout(note, delay, delay);
  },
  async 'promisified timers pass a value on, and can be aborted'(note) {
    note(await promisify(setImmediate)('value'));
    const stop = new AbortController();
    const wait = () =>
      promisify(setTimeout)(60_000, 0, { signal: stop.signal }).catch(({ name, code, cause }) =>
        note([name, code, cause]),
      );
    const waiting = wait();
    stop.abort('enough');
    await waiting;
    await wait();
  },
  async 'a missing callback has an error code'(note) {
    for (const start of [setTimeout, setInterval, setImmediate, queueMicrotask]) {
      await Promise.resolve()
        .then(() => Reflect.apply(start, null, []))
        .catch(({ code }) => note(code));
    }
  },
  async 'a loop of immediates lets timers fire'(note) {
    const signal = AbortSignal.timeout(10);
    while (!signal.aborted) await new Promise(setImmediate);
    note(signal.reason.name);
  },
  async 'a timer keeps its asynchronous context'(note) {
    const storage = new AsyncLocalStorage();
    storage.run('request', () => setTimeout(() => note(storage.getStore())));
    await afterTimers();
    storage.disable();
  },
};

test.each(Object.entries(SNIPPETS))('%s', async (_, snippet) => {
  const [real, virtual]: [unknown[], unknown[]] = [[], []];
  const play = (notes: unknown[]) => snippet((value) => notes.push(value)).then(afterTimers);
  await play(real);
  await passOf(({ clients }) => clients(1, () => play(virtual)));
  expect(real).not.toEqual([]);
  expect(virtual).toEqual(real);
});

test('ticks take no time in the recorded run either', async () => {
  const { message } = await failureOf(async ({ assert }) => {
    const startMs = performance.now();
    await Readable.from([1, 2, 3]).toArray();
    assert(false, `${performance.now() - startMs} ms`);
  });
  expect(message).toBe('Assertion failed: 0 ms');
});

test('an error in a tick fails the run', async () => {
  const { message } = await failureOf(({ sleep }) => {
    process.nextTick(() => JSON.parse('{'));
    return sleep(1);
  });
  expect(message).toContain('A callback threw an error: SyntaxError');
});

test('ticks run although the test has faked them', async () => {
  const fake = vi.spyOn(process, 'nextTick');
  onTestFinished(() => fake.mockRestore());
  await passOf(async () => {
    fake.mockClear();
    await tick();
    expect(fake).not.toHaveBeenCalled();
  });
});
