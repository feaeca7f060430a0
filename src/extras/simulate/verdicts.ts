/** The one-line messages for each way in which a run can fail. Pure. */

import { actorName, labelOf, nameOfError } from './callText.ts';
import {
  formatDuration,
  formatNames,
  formatNumber,
  formatValue,
  isError,
  shorten,
} from './formatValue.ts';
import type { Call, Verdict } from './trace.ts';

const MAX_ERROR_LENGTH = 1_000;
/** Matches the terminal colour codes in Jest's messages. */
const COLOUR = /\u001B\[[\d;]*m/g;

/** The code that threw an error. */
export type Origin =
  | 'program'
  | 'client'
  | 'watcher'
  | 'timer'
  | 'observer'
  | 'promise'
  | 'listener'
  | 'callback';

export const BUSY_WAIT =
  'Endless loop: the program keeps reading the clock, but virtual time passes only while it awaits. Use sleep().';

export const NONDETERMINISTIC =
  'The same schedule gave different results. Keep all state inside the program function, and use no real I/O.';

export const isStuck = ({ kind }: Verdict): boolean => kind === 'deadlock' || kind === 'timeout';

export function thrown(
  error: unknown,
  origin: Origin,
  client: string | null,
): Pick<Verdict, 'kind' | 'message'> {
  const oneLine = (text: string): string =>
    shorten(text.replace(COLOUR, '').replace(/\s+/g, ' ').trim(), MAX_ERROR_LENGTH);
  // `node:assert`, Chai and Vitest throw an `AssertionError`. Jest's errors have a `matcherResult`.
  if (isError(error) && (error.name === 'AssertionError' || 'matcherResult' in error)) {
    return { kind: 'assertion', message: `Assertion failed: ${oneLine(String(error.message))}` };
  }
  const isKeeperError = isError(error) && error.name === 'KeeperError';
  const text = oneLine(isKeeperError ? error.message : formatValue(error));
  const who = client ?? 'the program';
  const messages: Record<Origin, string> = {
    program: `Uncaught error in the program: ${text}`,
    client: `Uncaught error in ${who}: ${text}`,
    watcher: `A watcher or listener of ${who} threw an error: ${text}`,
    timer: `A timer of ${who} threw an error: ${text}`,
    observer: `A listener of observe() threw an error: ${text}`,
    listener: `An event listener threw an error: ${text}`,
    callback: `A callback threw an error: ${text}`,
    promise: `Unhandled promise rejection: ${text}`,
  };
  return { kind: 'error', message: messages[origin] };
}

export function deadlock(clients: readonly string[]): string {
  if (clients.length === 0) return 'Deadlock: the program waits forever';
  if (clients.length === 1) return `Deadlock: ${clients[0]} waits forever`;
  return `Deadlock: ${formatNames(clients)} wait forever`;
}

export function missingAwait(clients: readonly string[]): string {
  const running = clients.length === 1 ? `${clients[0]} was` : `${formatNames(clients)} were`;
  return `The program returned while ${running} still running. Is an await missing before clients()? To leave clients running, await sleep() or stopFaults() after starting them.`;
}

export const timeout = (limitMs: number): string =>
  `The program did not finish within ${formatDuration(limitMs)} of virtual time. If it needs longer, raise the option timeLimitMs.`;

export const tooManyCalls = (count: number): string =>
  `The program made more than ${formatNumber(count)} calls in one run. Look for a loop that polls or retries without end.`;

export function spin(client: string | null, call: Call | null): string {
  const who = actorName(call === null ? client : call.client);
  if (call?.end?.ok !== false) return `Endless loop: ${who} never lets any time pass.`;
  return `Endless loop: ${who} keeps retrying ${labelOf(call)}, which fails at once with ${nameOfError(call.end.error)}. Retry only errors that can go away, such as ConnectionLoss.`;
}

/** `what` names the kind of I/O. It is null if the I/O was noticed only because the program resumed after its run. */
export const realIo = (what: string | null): string =>
  `The program uses real I/O${what === null ? '' : ` (${what})`}, which cannot run in virtual time. Do it before simulate(), or replace it with sleep() or an in-memory object behind remote().`;
