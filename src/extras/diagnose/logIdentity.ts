/**
 * Looks for evidence in the log lines that two logs come from the same server, from different
 * servers, or from a server that never ran. Pure.
 */

import type { LogFact } from './factStore.ts';
import { FAILURES } from './failures.ts';
import type { CauseKind } from './incident.ts';
import type { LogEventType } from './logEvent.ts';

/** The kinds of failure that prevent a server from serving. */
export const STOPPING_KINDS: readonly CauseKind[] = ['failedStart', 'cannotBind', 'wrongJava'];
/** A process that logs one of these has got past its start. */
export const SIGNS_OF_RUNNING: ReadonlySet<LogEventType> = new Set([
  'serving',
  'state',
  'electionStarted',
  'vote',
  'upToDate',
  'established',
  'sessionOpened',
  'sessionRenewed',
  'sessionExpired',
]);
const SECOND_MS = 1_000;

/** Whether a start failed, and nothing shows that any other succeeded. */
export const hasOnlyFailedStarts = (facts: readonly LogFact[]): boolean =>
  facts.some(
    ({ event }) =>
      event.type === 'failure' && event.isFatal && STOPPING_KINDS.includes(FAILURES[event.id].kind),
  ) && !facts.some(({ event }) => SIGNS_OF_RUNNING.has(event.type));

/** Whether the logs name different hosts, client ports or new sessions at the same time. */
export function contradict(one: readonly LogFact[], other: readonly LogFact[]): boolean {
  const theirs = indexIdentities(other);
  return [...indexIdentities(one)].some(([key, values]) => {
    const others = theirs.get(key);
    return others !== undefined && [...values].every((value) => !others.has(value));
  });
}

function indexIdentities(facts: readonly LogFact[]): ReadonlyMap<string, ReadonlySet<string>> {
  const index = new Map<string, Set<string>>();
  for (const fact of facts) {
    const value = identityOf(fact);
    const key = `${fact.timeMs} ${fact.event.type}`;
    if (value !== null) index.set(key, (index.get(key) ?? new Set<string>()).add(value));
  }
  return index;
}

function identityOf({ event }: LogFact): string | null {
  if (event.type === 'host') return event.host;
  if (event.type === 'clientPortBound') return event.address;
  return event.type === 'sessionOpened' ? String(event.sessionId) : null;
}

/**
 * Whether two logs with identical lines could still come from two different standalone servers.
 * That is possible if the timestamps have only whole seconds, and both servers started in the same
 * second. A shared session id rules it out, because session ids contain milliseconds.
 */
export function mayBeTwins(one: readonly LogFact[], other: readonly LogFact[]): boolean {
  const isCoarseStart = (facts: readonly LogFact[]): boolean =>
    facts.some(({ event }) => event.type === 'started' && event.isStandalone === true) &&
    facts.every(({ timeMs }) => timeMs % SECOND_MS === 0);
  if (!isCoarseStart(one) || !isCoarseStart(other)) return false;
  const sessionsOf = (facts: readonly LogFact[]): readonly bigint[] =>
    facts.flatMap(({ event }) => ('sessionId' in event ? event.sessionId : []));
  const theirs = new Set(sessionsOf(other));
  return !sessionsOf(one).some((id) => theirs.has(id));
}
