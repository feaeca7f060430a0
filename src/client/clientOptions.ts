/** The options of a client on every platform, and their defaults. */

import { sessionId } from '../core/wire/ids.ts';
import { JUTE_MAX_BUFFER_BYTES } from '../core/wire/jute.ts';
import { badArgument, coerceToBytes, coerceToBigInt } from './arguments.ts';
import type { Session } from './clientCnxn.ts';
import { type OptionNames, wrongArgument } from './optionChecks.ts';

/** Long enough to survive a client pause or a leader election. */
const DEFAULT_SESSION_TIMEOUT_MS = 10_000;
/** Longest random pause before a server is tried again; the Java client's value. */
const DEFAULT_MAX_RECONNECT_PAUSE_MS = 1_000;
/** The largest signed 32-bit integer, which limits wire timeouts, frame lengths and timer delays. */
export const MAX_INT = 0x7fff_ffff;

export interface ClientOptions {
  /** The session timeout to request (default 10,000). The servers clamp it to their own limits. */
  readonly sessionTimeoutMs?: number;
  /** A session to resume, as returned by {@link ZooKeeper.session}. */
  readonly session?: Session;
  /** The node that the client sees as its root (default `/`). */
  readonly chroot?: string;
  /** Maximum random delay before the client tries the next server after losing a connection (default 1,000). */
  readonly maxReconnectPauseMs?: number;
  /**
   * The servers' `jute.maxbuffer` (default 1,048,575). The client rejects larger requests, since a server would close
   * the connection. Replies are limited to twice this size or 16 MiB, whichever is larger.
   */
  readonly juteMaxBufferBytes?: number;
  /** Lets the client read from a read-only server while it finds none with a quorum (default false). */
  readonly canBeReadOnly?: boolean;
}

export const CLIENT_OPTION_NAMES: OptionNames<ClientOptions> = {
  sessionTimeoutMs: true,
  session: true,
  chroot: true,
  maxReconnectPauseMs: true,
  juteMaxBufferBytes: true,
  canBeReadOnly: true,
};

type CompleteOptions = Required<Omit<ClientOptions, 'canBeReadOnly' | 'session'>> & {
  readonly session: Session | null;
};

/**
 * Throws unless `options` is an object. Other client libraries take a numeric timeout in this position, which would
 * otherwise be silently ignored.
 */
export function checkedOptions(options: ClientOptions): ClientOptions {
  if (typeof options === 'object' && options !== null) return options;
  throw wrongArgument('the options', 'an object such as { sessionTimeoutMs: 10000 }', options);
}

/** Fills in the defaults. Throws for a number out of range. */
export function resolveClientOptions(options: ClientOptions): CompleteOptions {
  return {
    sessionTimeoutMs: inRange(options, 'sessionTimeoutMs', 1, DEFAULT_SESSION_TIMEOUT_MS),
    maxReconnectPauseMs: inRange(options, 'maxReconnectPauseMs', 0, DEFAULT_MAX_RECONNECT_PAUSE_MS),
    juteMaxBufferBytes: inRange(options, 'juteMaxBufferBytes', 1, JUTE_MAX_BUFFER_BYTES),
    session: checkedSession(options.session ?? null),
    chroot: options.chroot ?? '/',
  };
}

function checkedSession(session: Session | null): Session | null {
  if (session === null) return null;
  const id = coerceToBigInt(session.sessionId);
  if (id === null) throw badArgument('session.sessionId', 'a bigint', session.sessionId);
  const password = coerceToBytes(session.password);
  if (password === null) throw badArgument('session.password', 'a Uint8Array', session.password);
  return { sessionId: sessionId(id), password };
}

type NumberName = 'sessionTimeoutMs' | 'maxReconnectPauseMs' | 'juteMaxBufferBytes';

function inRange(
  options: ClientOptions,
  name: NumberName,
  minimum: number,
  defaultValue: number,
): number {
  const value = options[name] ?? defaultValue;
  // Accept strings too, since values may come from environment variables.
  const number = ['number', 'string'].includes(typeof value) ? Number(value) : Number.NaN;
  if (number >= minimum && number <= MAX_INT) return number;
  throw wrongArgument(name, `a number from ${minimum} to ${MAX_INT}`, value);
}
