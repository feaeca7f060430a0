/** Refuses arguments that a fault method would ignore, as in `freeze(1, 5000)`. */

import { inspect, types } from 'node:util';
import { ArgumentError } from '../../client/optionChecks.ts';

/** The number of parameters of each fault method that both ensembles have. */
export const FAULT_PARAMETER_COUNTS = {
  kill: 1,
  stop: 1,
  powerOff: 1,
  wipe: 1,
  restart: 1,
  freeze: 1,
  thaw: 1,
  disk: 2,
  clock: 2,
  hold: 3,
  slow: 4,
  release: 3,
  break: 2,
  expire: 1,
  cut: 1,
  holdClient: 1,
  slowClient: 2,
  releaseClient: 1,
  loseReply: 1,
  loseRequest: 1,
  heal: 0,
  promote: 1,
  demote: 1,
  removeServer: 1,
} as const;

/** The class that declares the method, which may be a base class. */
function findOwner(prototype: object, name: string): object {
  const base = Reflect.getPrototypeOf(prototype);
  return base === null || Object.hasOwn(prototype, name) ? prototype : findOwner(base, name);
}

/** Wraps these methods of a class. Rest parameters would do too, but the compiler would then accept the mistake. */
export function refuseExtraArguments<Name extends string>(
  prototype: NoInfer<Record<Name, (...args: never[]) => unknown>>,
  counts: Readonly<Record<Name, number>>,
): void {
  for (const [name, count] of Object.entries(counts) as [Name, number][]) {
    const method = prototype[name];
    function value(this: unknown, ...args: never[]): unknown {
      const extra = args.findIndex((arg, index) => index >= count && arg !== undefined);
      // `servers.map(ensemble.kill, ensemble)` passes an index and the array.
      if (extra === -1 || Array.isArray(args[2])) return method.apply(this, args);
      const error = new ArgumentError(
        `${name}() takes ${describeCount(count)}, but argument ${extra + 1} is ${inspect(args[extra], { depth: 0 })}`,
      );
      if (types.isAsyncFunction(method)) return Promise.reject(error);
      throw error;
    }
    Object.defineProperty(findOwner(prototype, name), name, {
      value,
      writable: true,
      configurable: true,
    });
  }
}

const describeCount = (count: number): string =>
  count === 1 ? '1 argument' : `${count || 'no'} arguments`;
