/** Replaces the global timers, clocks and random sources for the duration of a run. */

import type { Timer } from '../core/ports/clock.ts';
import type { SimRandom } from '../platform/sim/simRandom.ts';

/** The simulated servers' clocks are within two seconds of this. */
const START_WALL_TIME_MS = 1_700_000_000_000;
/** Timers treat a longer delay as 1 ms. */
const MAX_DELAY_MS = 0x7fff_ffff;
/** Far from the ids of real timers, which `clearTimeout` also receives. */
const FIRST_TIMER_ID = 1_000_000_000;

export interface VirtualWorld {
  readonly random: SimRandom;
  now(): number;
  /** Schedules a task in the process whose code is running. */
  after(delayMs: number, task: () => void): Timer;
  /** Calls the program's callback, and fails the run if it throws. */
  guard(callback: () => unknown): void;
  /** Fails the run, and returns an error to throw. */
  refuseIo(what: string): Error;
}

type Callback = (...args: unknown[]) => unknown;

/**
 * Returns a function that restores what was there before, including the fake timers of a test. Browsers get
 * `setImmediate` too, so that a program behaves there as it does in Node.
 */
export function installVirtualGlobals(world: VirtualWorld): () => void {
  const restorers: (() => void)[] = [];
  const replace = (target: object | undefined, values: Record<string, unknown>): void => {
    if (target === undefined) return;
    for (const [name, value] of Object.entries(values)) {
      const original = Object.getOwnPropertyDescriptor(target, name);
      const enumerable = original?.enumerable ?? false;
      Reflect.defineProperty(target, name, {
        value,
        enumerable,
        configurable: true,
        writable: true,
      });
      restorers.push(() => {
        if (original === undefined) Reflect.deleteProperty(target, name);
        else Reflect.defineProperty(target, name, original);
      });
    }
  };
  const { random } = world;
  replace(globalThis, {
    ...virtualTimers(world),
    Date: virtualDate(() => Math.floor(START_WALL_TIME_MS + world.now())),
    queueMicrotask: (callback: Callback) =>
      void Promise.resolve().then(() => world.guard(callback)),
    fetch: () => Promise.reject(world.refuseIo('fetch')),
  });
  replace(globalThis.performance, { now: () => world.now() });
  replace(Math, { random: () => random.fraction() });
  replace(globalThis.crypto, {
    randomUUID: () => formatUuid(random.bytes(16)),
    getRandomValues: (array: ArrayBufferView) => {
      const { buffer, byteOffset, byteLength } = array;
      new Uint8Array(buffer, byteOffset, byteLength).set(random.bytes(byteLength));
      return array;
    },
  });
  replace(globalThis.AbortSignal, {
    timeout: (delayMs: number) => {
      const controller = new AbortController();
      world.after(delayMs, () =>
        controller.abort(new DOMException('The operation timed out.', 'TimeoutError')),
      );
      return controller.signal;
    },
  });
  return () => {
    for (const restore of restorers) restore();
  };
}

function virtualTimers(world: VirtualWorld): Record<string, unknown> {
  const timers = new Map<number, Timer>();
  let nextId = FIRST_TIMER_ID;

  const start = (
    callback: Callback,
    delayMs: number,
    args: unknown[],
    repeats: boolean,
  ): object => {
    if (typeof callback !== 'function') throw new TypeError('A timer needs a function to call.');
    const id = nextId++;
    const schedule = (): void => {
      timers.get(id)?.cancel();
      timers.set(id, world.after(delayMs, fire));
    };
    const fire = (): void => {
      timers.delete(id);
      if (repeats) schedule();
      world.guard(() => callback(...args));
    };
    schedule();
    // Node's `Timeout`, which also works as a browser's numeric id.
    const handle = {
      ref: () => handle,
      unref: () => handle,
      hasRef: () => true,
      refresh: () => (schedule(), handle),
      [Symbol.toPrimitive]: () => id,
    };
    return handle;
  };

  const clearOr =
    (clearReal: ((handle: never) => void) | undefined) =>
    (handle: never): void => {
      const id = Number(handle);
      if (!(id >= FIRST_TIMER_ID)) return clearReal?.(handle);
      timers.get(id)?.cancel();
      timers.delete(id);
    };

  const clamp = (delayMs: unknown): number =>
    Number(delayMs) >= 1 && Number(delayMs) <= MAX_DELAY_MS ? Number(delayMs) : 1;

  const virtualSetTimeout = (callback: Callback, delayMs: unknown, ...args: unknown[]): object =>
    start(callback, clamp(delayMs), args, false);

  return {
    setTimeout: Object.assign(virtualSetTimeout, {
      [Symbol.for('nodejs.util.promisify.custom')]: (delayMs: unknown, value: unknown) =>
        new Promise((resolve) => virtualSetTimeout(resolve, delayMs, value)),
    }),
    setInterval: (callback: Callback, delayMs: unknown, ...args: unknown[]) =>
      start(callback, clamp(delayMs), args, true),
    setImmediate: (callback: Callback, ...args: unknown[]) => start(callback, 0, args, false),
    clearTimeout: clearOr(globalThis.clearTimeout),
    clearInterval: clearOr(globalThis.clearInterval),
    clearImmediate: clearOr(globalThis.clearImmediate),
  };
}

/** A proxy, so that dates from inside and outside the run are instances of the same class. */
function virtualDate(now: () => number): DateConstructor {
  return new Proxy(Date, {
    construct: (target, args, newTarget): object =>
      Reflect.construct(target, args.length === 0 ? [now()] : args, newTarget),
    apply: (target) => new target(now()).toString(),
    get: (target, name): unknown => (name === 'now' ? now : Reflect.get(target, name)),
  });
}

/** A version 4 UUID. */
function formatUuid(bytes: Uint8Array): string {
  const hex = Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
  return hex.replace(/^(.{8})(.{4}).(.{3}).(.{3})/, '$1-$2-4$3-8$4-');
}
