/**
 * Looks up host names so that a slow resolver delays only the first use of each. Every use asks again, since a server
 * that has restarted may have moved. If that lookup is slow, the previous answer is used, and the new one is kept for
 * the next attempt. If it fails, a server uses the previous answer too, so that it can elect a leader while DNS is down.
 */

import dns, { type LookupAddress } from 'node:dns';
import { connect, isIP, type LookupFunction, type Socket } from 'node:net';
import { clearTimeout, setImmediate, setTimeout } from './realTimers.ts';

/** A leader looks up its own name before it listens, and its followers may stop dialling after half a second. */
const SLOW_LOOKUP_MS = 250;

export type Answer = (error: Error | null, records: readonly LookupAddress[]) => void;

interface PendingLookup {
  readonly waiting: Answer[];
  /** The previous answer, once this lookup has turned out to be slow. */
  fallback?: readonly LookupAddress[];
}

/** Peers announce their own addresses, so the configuration does not bound the number of names. */
const MAX_KEPT_COUNT = 1_000;

export class HostLookups {
  readonly #hints: number;
  readonly #keepsLastGood: boolean;
  readonly #answers = new Map<string, readonly LookupAddress[]>();
  /** One for each name. Lookups cannot be cancelled, and would otherwise queue up in Node's thread pool. */
  readonly #pending = new Map<string, PendingLookup>();

  /** Uses the same hints as Node's function of that name. */
  constructor(purpose: 'connect' | 'listen', { keepsLastGood = true } = {}) {
    this.#keepsLastGood = keepsLastGood;
    this.#hints = purpose === 'connect' && process.platform !== 'win32' ? dns.ADDRCONFIG : 0;
  }

  /** Calls `done` once, and never synchronously. */
  lookUp(host: string, done: Answer): void {
    const { waiting, fallback } = this.#pending.get(host) ?? this.#start(host);
    if (fallback === undefined) waiting.push(done);
    else setImmediate(() => done(null, fallback));
  }

  #start(host: string): PendingLookup {
    const pending: PendingLookup = { waiting: [] };
    this.#pending.set(host, pending);
    const answer: Answer = (error, records) => {
      for (const done of pending.waiting.splice(0)) done(error, records);
    };
    const slow = setTimeout(() => {
      const previous = this.#answers.get(host);
      if (previous === undefined) return;
      pending.fallback = previous;
      answer(null, previous);
    }, SLOW_LOOKUP_MS);
    dns.lookup(host, { all: true, hints: this.#hints }, (error, records) => {
      clearTimeout(slow);
      this.#pending.delete(host);
      const lastGood = this.#keepsLastGood ? this.#answers.get(host) : undefined;
      if (error !== null && lastGood !== undefined) return answer(null, lastGood);
      this.#answers.delete(host);
      if (error !== null) return answer(error, []);
      if (this.#answers.size >= MAX_KEPT_COUNT) this.#answers.clear();
      this.#answers.set(host, records);
      answer(null, records);
    });
    return pending;
  }
}

/** Node does not say whether a connecting socket still waits for its address. */
const resolving = new WeakSet<Socket>();

export const isResolving = (socket: Socket): boolean => resolving.has(socket);

/** Opens a socket. If `host` is a name, `lookUp` provides its addresses. */
export function dial(host: string, port: number, lookUp: (done: Answer) => void): Socket {
  const lookup: LookupFunction = (_host, _options, done) =>
    lookUp((error, records) => done(error, [...records]));
  const socket = connect({
    host,
    port,
    lookup,
    autoSelectFamily: true,
    noDelay: true,
    allowHalfOpen: true,
  });
  if (isIP(host) === 0) resolving.add(socket.once('lookup', () => resolving.delete(socket)));
  return socket;
}

/** Runs `task` as soon as the socket has its address, which may be at once. Skips it if the socket is destroyed first. */
export function afterLookup(socket: Socket, task: () => void): void {
  if (!isResolving(socket)) return task();
  socket.once('lookup', () => {
    if (!socket.destroyed) task();
  });
}
