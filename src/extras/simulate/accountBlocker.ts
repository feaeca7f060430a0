/** Finds the znode that kept the clients of a failed run waiting. Pure. */

import { nameOfError } from './callText.ts';
import type { ZnodeChange } from './results.ts';
import { type Call, parentOf, SEQUENCE, type Trace, type Verdict } from './trace.ts';
import { isStuck } from './verdicts.ts';

/** How many of each client's last requests to examine. This is enough to cover one round of a retry loop. */
const RECENT_CALL_COUNT = 6;
/**
 * A znode is reported as blocking the clients once it has done so for this long, or for half the
 * run. Before that, its owner may simply be holding a lock for a normal length of time.
 */
const BLOCKED_MS = 30_000;

export interface Blocker {
  readonly path: string;
  readonly isQueued: boolean;
  /** When the znode was created, or became the first of its queue. */
  readonly sinceMs: number;
  /** The call that created the znode, if it is known. */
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

/**
 * Returns the znode that may have held up this call: the first znode of the queue that the call read, or the existing
 * znode that made its `create` fail.
 */
function findObstacle(
  { method, subject, end }: Call,
  alive: ReadonlyMap<string, ZnodeChange>,
): ZnodeChange | undefined {
  if (subject === null) return undefined;
  if (method === 'getChildren' || SEQUENCE.test(subject)) {
    const parent = method === 'getChildren' ? subject : parentOf(subject);
    // `alive` is in order of creation, which is also the order of a queue.
    return [...alive.values()].find(({ path }) => SEQUENCE.test(path) && parentOf(path) === parent);
  }
  if (end?.ok !== false || nameOfError(end.error) !== 'NodeExists') return undefined;
  // A znode with children is no obstacle: clients often create a parent only to make sure that it exists.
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
