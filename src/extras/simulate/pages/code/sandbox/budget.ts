/**
 * Stops endless loops and runaway allocation early. A Worker cannot measure or limit its heap, and when the heap is full
 * Chromium ends the whole tab. So this counts loop iterations and the common ways to allocate much at once. It guards
 * against accidents only: the page's watchdog and crash notice cover the rest.
 */

import { MAX_ALLOCATED_BYTES, MAX_LOOP_COUNT } from './limits.ts';

const ELEMENT_BYTES = 8;
const CHARACTER_BYTES = 2;
const TYPED_ARRAYS = [
  Int8Array,
  Uint8Array,
  Uint8ClampedArray,
  Int16Array,
  Uint16Array,
  Int32Array,
  Uint32Array,
  Float32Array,
  Float64Array,
  BigInt64Array,
  BigUint64Array,
];

/** Stops the code at a limit. `line` is null if the line is known only from the stack trace. */
export type OnExceeded = (limit: 'loop' | 'memory', line: number | null) => never;

export class Budget {
  readonly #onExceeded: OnExceeded;
  #loopCount = 0;
  #allocatedBytes = 0;

  constructor(onExceeded: OnExceeded) {
    this.#onExceeded = onExceeded;
  }

  /** Called before each run. */
  reset(): void {
    this.#loopCount = 0;
    this.#allocatedBytes = 0;
  }

  /** Called at the start of each iteration: see `addLoopGuards`. */
  readonly countLoop = (line: number): void => {
    if (++this.#loopCount > MAX_LOOP_COUNT) this.#onExceeded('loop', line);
  };

  /** Constructors that count what they allocate, by name. Only the visitor's code gets them. */
  meteredConstructors(): Record<string, unknown> {
    const sizes: readonly (readonly [{ readonly name: string }, number])[] = [
      [Array, ELEMENT_BYTES],
      [ArrayBuffer, 1],
      ...TYPED_ARRAYS.map((type) => [type, type.BYTES_PER_ELEMENT] as const),
    ];
    return Object.fromEntries(sizes.map(([type, bytes]) => [type.name, this.#meter(type, bytes)]));
  }

  /**
   * Wraps built-in methods that can allocate much at once. This affects the whole Worker, so the simulator's own
   * calls count too, but they allocate little.
   */
  meterMethods(): void {
    const bySize = (_: unknown, [size]: readonly unknown[]): number =>
      Number(size) * CHARACTER_BYTES;
    this.#meterMethod(String.prototype, 'padStart', bySize);
    this.#meterMethod(String.prototype, 'padEnd', bySize);
    this.#meterMethod(String.prototype, 'repeat', (text, args) => lengthOf(text) * bySize(0, args));
    this.#meterMethod(Array, 'from', (_, [items]) => lengthOf(items) * ELEMENT_BYTES);
    this.#meterMethod(Array.prototype, 'concat', (first, rest) =>
      [first, ...rest].reduce<number>((sum, items) => sum + lengthOf(items) * ELEMENT_BYTES, 0),
    );
  }

  #meter(type: object, elementBytes: number): object {
    const charge = (args: readonly unknown[]): void => {
      const [first] = args;
      if (args.length !== 1) return;
      this.#charge((typeof first === 'number' ? first : lengthOf(first)) * elementBytes);
    };
    return new Proxy(type as (...args: unknown[]) => object, {
      construct: (target, args, newTarget) => {
        charge(args);
        return Reflect.construct(target, args, newTarget) as object;
      },
      apply: (target, self, args: unknown[]) => {
        charge(args);
        return Reflect.apply(target, self, args);
      },
    });
  }

  #meterMethod(
    owner: object,
    name: string,
    bytesOf: (self: unknown, args: readonly unknown[]) => number,
  ): void {
    const method = Reflect.get(owner, name) as (...args: unknown[]) => unknown;
    const apply = (target: typeof method, self: unknown, args: unknown[]): unknown => {
      this.#charge(bytesOf(self, args));
      return Reflect.apply(target, self, args);
    };
    Reflect.set(owner, name, new Proxy(method, { apply }));
  }

  #charge(bytes: number): void {
    if (bytes > 0) this.#allocatedBytes += bytes;
    if (this.#allocatedBytes > MAX_ALLOCATED_BYTES) this.#onExceeded('memory', null);
  }
}

const lengthOf = (value: unknown): number => Number(Reflect.get(Object(value), 'length')) || 0;
