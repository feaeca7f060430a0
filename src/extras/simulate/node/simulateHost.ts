/**
 * Runs simulations on Node's event loop. A whole run happens within one task, so the test runner and other tests never
 * see its virtual timers.
 */

import { AsyncLocalStorage, AsyncResource, createHook } from 'node:async_hooks';
import { runInThisContext } from 'node:vm';
import { setImmediate, setTimeout } from '../../../platform/node/realTimers.ts';
import { isError } from '../formatValue.ts';
import type { Drain, Host, RealIo, Uncaught } from '../host.ts';
import { captureSite } from '../sourceLines.ts';

/** Jest gives tests a copy of `process`, which receives no events. */
const realProcess = runInThisContext('process') as NodeJS.Process;
/** The real `nextTick`, saved at load time because fake timers can replace it. */
const nextTick = realProcess.nextTick.bind(realProcess);

/** Maps the types of Node's asynchronous resources to the kind of I/O that an error message names. */
const IO_KINDS: readonly (readonly [RegExp, string])[] = [
  [/^(FS|FILEHANDLE|DIRHANDLE|STATWATCHER)/, 'the file system'],
  [/^(TCP|UDP|TLS|HTTP|GETADDRINFO|GETNAMEINFO|QUERY|PIPECONNECT|WRITEWRAP)/, 'the network'],
  [/^(PROCESSWRAP|WORKER)/, 'another process or thread'],
  [/^(Timeout|Immediate)$/, 'a timer from node:timers, or one that was copied before the run'],
  [/^ZLIB|REQUEST$/, 'the thread pool'],
];
/** Writes to standard output and standard error do not count as I/O, because the program does not wait for them. */
const OUTPUT_FDS = new Set<unknown>([1, 2]);
const CONSOLE_FRAME = /^\s+at .*\b(console\.\w+|\w*Console\.\w+|node:internal\/console)/m;

const nextAsyncId = (): number =>
  new AsyncResource('drain', { requireManualDestroy: true }).asyncId();

/**
 * Waits until the tick queue and the microtask queue are both empty. Ticks and microtasks can queue each other any
 * number of times, as in a stream, and Node does not expose its tick queue. But each new tick takes the next async
 * id, so both queues are empty after a round in which no other code took an id.
 */
const drain: Drain = (next) => {
  let lastId = 0;
  const isUndisturbed = (): boolean => nextAsyncId() <= lastId + 1;
  void Promise.resolve().then(() => {
    const wasUndisturbed = isUndisturbed();
    // A tick that is queued from a microtask runs once the microtask queue is empty.
    nextTick(() => (wasUndisturbed && isUndisturbed() ? next() : drain(next)));
    lastId = nextAsyncId();
  });
  lastId = nextAsyncId();
};

export const nodeHost: Host = {
  wait: (durationMs) => new Promise((resolve) => setTimeout(resolve, durationMs)),
  bind: (task) => {
    const resource = new AsyncResource('VirtualTimer');
    return () => resource.runInAsyncScope(task);
  },
  createStorage: () => new AsyncLocalStorage(),

  isolate: (run, onIo) =>
    new Promise((resolve, reject) => {
      const hook =
        onIo === null
          ? null
          : createHook({ init: (_, type, __, resource) => reportIo(type, resource, onIo) });
      let finish = (): void => {};
      // The run happens in the first of two consecutive immediates, and is cleaned up in the second. Between the two,
      // Node reports unhandled rejections and runs no other task.
      setImmediate(() => {
        const uncaught: Uncaught[] = [];
        const restorers = [
          takeOver('unhandledRejection', (error) => uncaught.push({ origin: 'promise', error })),
          takeOver('uncaughtException', (error) =>
            uncaught.push({ origin: originOf(error), error }),
          ),
          useRealTicks(),
        ];
        hook?.enable();
        const ended = Promise.allSettled([Promise.resolve().then(() => run(drain))]);
        finish = () =>
          void ended.then(([result]) => {
            hook?.disable();
            for (const restore of restorers) restore();
            return result.status === 'fulfilled' ? resolve(uncaught) : reject(result.reason);
          });
      });
      setImmediate(() => finish());
    }),
};

const originOf = (error: unknown): Uncaught['origin'] =>
  isError(error) && String(error.stack).includes('node:internal/event_target')
    ? 'listener'
    : 'callback';

/**
 * Installs the real `nextTick`, because Jest's fake timers hold ticks back. Returns a function that restores the
 * previous one.
 */
function useRealTicks(): () => void {
  const original: unknown = Reflect.get(process, 'nextTick');
  process.nextTick = nextTick;
  return () => void Reflect.set(process, 'nextTick', original);
}

function reportIo(
  type: string,
  resource: { handle?: { fd?: number } },
  onIo: (io: RealIo) => void,
): void {
  const what = type === 'PROMISE' ? undefined : IO_KINDS.find(([types]) => types.test(type))?.[1];
  if (what === undefined) return;
  const site = captureSite();
  // Check in the next tick, because a write's resource gets its handle only after this hook has run.
  nextTick(() => {
    const isPrinting =
      OUTPUT_FDS.has(resource.handle?.fd) || CONSOLE_FRAME.test(String(site.stack));
    if (!isPrinting) onIo({ what, site });
  });
}

/**
 * Replaces the listeners of a process event, so that the test runner does not report each run's uncaught errors.
 * Returns a function that restores the listeners.
 */
function takeOver(event: string, listener: (error: unknown) => void): () => void {
  const emitter: NodeJS.EventEmitter = realProcess;
  const others = emitter.rawListeners(event) as (() => void)[];
  emitter.removeAllListeners(event).on(event, listener);
  return () => {
    emitter.off(event, listener);
    for (const other of others) emitter.on(event, other);
  };
}
