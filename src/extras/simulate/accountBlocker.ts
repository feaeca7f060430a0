/** Finds the znode that kept the clients of a failed run waiting. Pure. */

import { nameOfError } from './callText.ts';
import type { ZnodeChange } from './results.ts';
import { type Call, parentOf, SEQUENCE, type Trace, type Verdict } from './trace.ts';
import { isStuck } from './verdicts.ts';

/** Enough of a client's last requests to cover one round of a retry loop. */
const RECENT_CALL_COUNT = 6;
/** A znode that has been in the way for less than this, and less than half the run, may just be having its turn. */
const BLOCKED_MS = 30_000;

export interface Blocker {
  readonly path: string;
  readonly isQueued: boolean;
  /** When it was created, or became the first of its queue. */
  readonly sinceMs: number;
  /** The call that created it, if that is known. */
  readonly call: Call | undefined;
}

export function findBlocker(
  trace: Trace,
  verdict: Verdict,
  znodes: readonly ZnodeChange[],
): Blocker | null {
  const hasGivenUp = nameOfError(verdict.error) === 'TimeoutError';
  if (!isStuck(verdict) && verdict.kind !== 'spin' && !hasGivenUp) return null;
  const alive = new Map<string, ZnodeChange>();
  for (const change of znodes) {
    if (change.node === null) alive.delete(change.path);
    else if (!alive.has(change.path)) alive.set(change.path, change);
  }
  const [longest] = [...trace.running]
    .flatMap((name) =>
      trace.calls
        .filter(({ client, kind }) => client === name && kind === 'request')
        .slice(-RECENT_CALL_COUNT),
    )
    .flatMap((call) => findObstacle(call, alive) ?? [])
    .map(({ path, timeMs }) => {
      const isQueued = SEQUENCE.test(path);
      const ahead = isQueued ? znodes.findLast((change) => isAhead(change.path, path)) : undefined;
      return { path, isQueued, sinceMs: Math.max(timeMs, ahead?.timeMs ?? 0) };
    })
    .sort((one, other) => one.sinceMs - other.sinceMs);
  if (longest === undefined) return null;
  if (!hasGivenUp && verdict.timeMs - longest.sinceMs < Math.min(BLOCKED_MS, verdict.timeMs / 2))
    return null;
  return { ...longest, call: trace.calls.findLast((call) => createdPath(call) === longest.path) };
}

/** The first of the queue that the call looked at, or the znode that it could not create. */
function findObstacle(
  { method, subject, end }: Call,
  alive: ReadonlyMap<string, ZnodeChange>,
): ZnodeChange | undefined {
  if (subject === null) return undefined;
  if (method === 'getChildren' || SEQUENCE.test(subject)) {
    const parent = method === 'getChildren' ? subject : parentOf(subject);
    // The map is in the order of creation, which is that of the queue.
    return [...alive.values()].find(({ path }) => SEQUENCE.test(path) && parentOf(path) === parent);
  }
  if (end?.ok !== false || nameOfError(end.error) !== 'NodeExists') return undefined;
  // Clients often create a parent just to be sure that it exists.
  return [...alive.keys()].some((path) => parentOf(path) === subject)
    ? undefined
    : alive.get(subject);
}

const numberOf = (path: string): number => Number(SEQUENCE.exec(path)?.[0]);

const isAhead = (path: string, other: string): boolean =>
  parentOf(path) === parentOf(other) && numberOf(path) < numberOf(other);

function createdPath({ method, end, lostReply }: Call): string | null {
  if (!method.startsWith('create')) return null;
  return end?.ok === true ? end.result : (lostReply?.path ?? null);
}
