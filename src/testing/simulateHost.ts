/**
 * Runs simulations on Node's event loop. A whole run happens within one task, so the test runner and other tests never
 * see its virtual timers.
 */

import { createHook } from 'node:async_hooks';
import { runInThisContext } from 'node:vm';
import { setImmediate, setTimeout } from '../platform/node/realTimers.ts';
import type { Host, RealIo, Uncaught } from '../simulate/host.ts';
import { captureSite } from '../simulate/sourceLines.ts';

/** Jest gives tests a copy of `process`, which receives no events. */
const realProcess = runInThisContext('process') as NodeJS.Process;
/** Copied now, because fake timers can replace it. */
const nextTick = realProcess.nextTick.bind(realProcess);

/** What the types of Node's asynchronous resources stand for. */
const IO_KINDS: readonly (readonly [RegExp, string])[] = [
  [/^(FS|FILEHANDLE|DIRHANDLE|STATWATCHER)/, 'the file system'],
  [/^(TCP|UDP|TLS|HTTP|GETADDRINFO|GETNAMEINFO|QUERY|PIPECONNECT|WRITEWRAP)/, 'the network'],
  [/^(PROCESSWRAP|WORKER)/, 'another process or thread'],
  [/^(Timeout|Immediate)$/, 'a timer from node:timers, or one that was copied before the run'],
  [/^ZLIB|REQUEST$/, 'the thread pool'],
];
/** Printing is harmless, because nothing waits for it. */
const OUTPUT_FDS = new Set<unknown>([1, 2]);
const CONSOLE_FRAME = /^\s+at .*\b(console\.\w+|\w*Console\.\w+|node:internal\/console)/m;

/** A tick that is queued from a microtask runs once the microtask queue is empty. */
const drain = (): Promise<void> => new Promise((resolve) => nextTick(resolve));

export const nodeHost: Host = {
  wait: (durationMs) => new Promise((resolve) => setTimeout(resolve, durationMs)),

  isolate: (run, onIo) =>
    new Promise((resolve, reject) => {
      const hook =
        onIo === null
          ? null
          : createHook({ init: (_, type, __, resource) => reportIo(type, resource, onIo) });
      let finish = (): void => {};
      // Node reports unhandled rejections between these two tasks, and runs nothing else there.
      setImmediate(() => {
        const uncaught: Uncaught[] = [];
        const restorers = [
          takeOver('unhandledRejection', (error) => uncaught.push({ origin: 'promise', error })),
          takeOver('uncaughtException', (error) => uncaught.push({ origin: 'listener', error })),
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

function reportIo(
  type: string,
  resource: { handle?: { fd?: number } },
  onIo: (io: RealIo) => void,
): void {
  const what = type === 'PROMISE' ? undefined : IO_KINDS.find(([types]) => types.test(type))?.[1];
  if (what === undefined) return;
  const site = captureSite();
  // A write gets its handle only after this hook.
  nextTick(() => {
    const isPrinting =
      OUTPUT_FDS.has(resource.handle?.fd) || CONSOLE_FRAME.test(String(site.stack));
    if (!isPrinting) onIo({ what, site });
  });
}

/** Takes an event away from the test runner, which would report it for every run. Returns a function that undoes it. */
function takeOver(event: string, listener: (error: unknown) => void): () => void {
  const emitter: NodeJS.EventEmitter = realProcess;
  const others = emitter.rawListeners(event) as (() => void)[];
  emitter.removeAllListeners(event).on(event, listener);
  return () => {
    emitter.off(event, listener);
    for (const other of others) emitter.on(event, other);
  };
}
