/** Replaces the global timers, clocks and random sources for the duration of a run. */

import { bytesToHex } from '@noble/hashes/utils.js';
import type { SimRandom } from '../../platform/sim/simRandom.ts';
import {
  type Callback,
  checkCallback,
  createVirtualTimers,
  type TimerWorld,
} from './virtualTimers.ts';

/** The time of `Date.now()` at the start of a run. The simulated servers' clocks are within two seconds of it. */
const START_WALL_TIME_MS = 1_700_000_000_000;

export interface VirtualWorld extends TimerWorld {
  readonly random: SimRandom;
  now(): number;
  /** Fails the run, and returns an error to throw. */
  refuseIo(what: string): Error;
}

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
    ...createVirtualTimers(world),
    Date: virtualDate(() => Math.floor(START_WALL_TIME_MS + world.now())),
    queueMicrotask: (callback: Callback) => {
      checkCallback(callback);
      void Promise.resolve().then(() => world.guard(callback));
    },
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

/**
 * Returns a `Date` that reads the virtual clock. It is a proxy and not a subclass, so that dates from inside and
 * outside the run are instances of the same class.
 */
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
  return bytesToHex(bytes).replace(/^(.{8})(.{4}).(.{3}).(.{3})/, '$1-$2-4$3-8$4-');
}
