/** Node's timer functions and their `Timeout` and `Immediate` objects, in virtual time. */

import type { Timer } from '../../core/ports/clock.ts';

/** Timers treat a longer delay as 1 ms. */
const MAX_DELAY_MS = 0x7fff_ffff;
/** Virtual timers' ids start far above those of real timers, so that `clearTimeout` can tell the two apart. */
const FIRST_TIMER_ID = 1_000_000_000;
/**
 * After this many immediates at the same virtual time, further ones are delayed. Otherwise a loop of immediates would
 * keep timers and replies from ever arriving.
 */
const IMMEDIATES_PER_INSTANT_COUNT = 1_000;
const PROMISIFY = Symbol.for('nodejs.util.promisify.custom');
/** Safari has no `Symbol.dispose`. */
const DISPOSE: symbol = Reflect.get(Symbol, 'dispose') ?? Symbol.for('Symbol.dispose');

export type Callback = (...args: unknown[]) => unknown;

export interface TimerWorld {
  readonly time: { readonly nowMs: number };
  /** Schedules a task in the process whose code is running. */
  after(delayMs: number, task: () => void): Timer;
  /** Calls the program's callback, and fails the run if it throws. */
  guard(callback: () => unknown): void;
}

interface PromiseOptions {
  readonly signal?: AbortSignal;
}

export function checkCallback(callback: unknown): void {
  if (typeof callback === 'function') return;
  const error = new TypeError('A timer needs a function to call.');
  throw Object.assign(error, { code: 'ERR_INVALID_ARG_TYPE' });
}

/** Returns the globals to replace. */
export function createVirtualTimers(world: TimerWorld): Record<string, unknown> {
  const pending = new Map<number, Timer>();
  const cleared = new Set<number>();
  const nextImmediateDelayMs = paceImmediates(world.time);
  let nextId = FIRST_TIMER_ID;

  function clear(id: number): void {
    pending.get(id)?.cancel();
    pending.delete(id);
    cleared.add(id);
  }

  function start(
    kind: 'timeout' | 'interval' | 'immediate',
    callback: Callback,
    delay: unknown,
    args: unknown[],
  ): object {
    checkCallback(callback);
    const delayMs = kind === 'immediate' ? nextImmediateDelayMs() : clamp(Number(delay));
    const id = nextId++;
    const schedule = (): void => {
      pending.get(id)?.cancel();
      if (!cleared.has(id)) pending.set(id, world.after(delayMs, fire));
    };
    const fire = (): void => {
      pending.delete(id);
      if (kind === 'interval') schedule();
      world.guard(() => callback.apply(handle, args));
    };
    // `unref` does not stop a timer from firing. In a real process, the client's socket would keep the process alive
    // anyway.
    let hasRef = true;
    const handle = {
      ref: () => ((hasRef = true), handle),
      unref: () => ((hasRef = false), handle),
      hasRef: () => hasRef && (kind !== 'immediate' || pending.has(id)),
      refresh: () => (schedule(), handle),
      close: () => (clear(id), handle),
      [DISPOSE]: () => clear(id),
      // The handle converts to its id, so that it also works as a browser's numeric timer id.
      [Symbol.toPrimitive]: () => id,
    };
    schedule();
    return handle;
  }

  /** What `util.promisify` makes of a timer function. */
  const wait = (
    kind: 'timeout' | 'immediate',
    delay: unknown,
    value: unknown,
    { signal }: PromiseOptions = {},
  ): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const abort = (): void => {
        clear(Number(handle));
        const error = new Error('The operation was aborted', { cause: signal?.reason });
        reject(Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' }));
      };
      const finish = (): void => {
        signal?.removeEventListener('abort', abort);
        resolve(value);
      };
      const handle = start(kind, finish, delay, []);
      if (signal?.aborted === true) abort();
      else signal?.addEventListener('abort', abort, { once: true });
    });

  const clearOr =
    (clearReal: ((handle: never) => void) | undefined) =>
    (handle: never): void =>
      Number(handle) >= FIRST_TIMER_ID ? clear(Number(handle)) : clearReal?.(handle);

  return {
    setTimeout: Object.assign(
      (callback: Callback, delay: unknown, ...args: unknown[]) =>
        start('timeout', callback, delay, args),
      { [PROMISIFY]: wait.bind(null, 'timeout') },
    ),
    setInterval: (callback: Callback, delay: unknown, ...args: unknown[]) =>
      start('interval', callback, delay, args),
    setImmediate: Object.assign(
      (callback: Callback, ...args: unknown[]) => start('immediate', callback, 0, args),
      { [PROMISIFY]: wait.bind(null, 'immediate', 0) },
    ),
    clearTimeout: clearOr(globalThis.clearTimeout),
    clearInterval: clearOr(globalThis.clearInterval),
    clearImmediate: clearOr(globalThis.clearImmediate),
  };
}

const clamp = (delayMs: number): number =>
  delayMs >= 1 && delayMs <= MAX_DELAY_MS ? Math.trunc(delayMs) : 1;

/**
 * Returns a function that gives each new immediate its delay. The delay is 0, until a loop exceeds
 * `IMMEDIATES_PER_INSTANT_COUNT`. Each further immediate of that loop then takes 1 ms.
 */
function paceImmediates(time: TimerWorld['time']): () => number {
  let instantMs = 0;
  let count = 0;
  let turnEndMs = -1;
  return () => {
    const { nowMs } = time;
    if (nowMs !== instantMs && nowMs > turnEndMs) count = 0;
    instantMs = nowMs;
    if (++count <= IMMEDIATES_PER_INSTANT_COUNT) return 0;
    turnEndMs = nowMs + 1;
    return 1;
  };
}
