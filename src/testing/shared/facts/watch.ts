/** Finds the changes to a znode for which a client that watches it at other times had no watch. Pure. */

import { countLeading } from '../../../core/base/binarySearch.ts';
import { ErrorCode } from '../../../core/wire/errorCodes.ts';
import type { SessionId } from '../../../core/wire/ids.ts';
import { OpCode } from '../../../core/wire/opCodes.ts';
import { EventType } from '../../../core/wire/watchTypes.ts';
import { isWithin } from '../../../faults/failpoints.ts';
import type { Call, Notification } from '../clientLog.ts';
import {
  childrenKey,
  type ClientStep,
  dataKey,
  findWatchKey,
  listChangedKeys,
} from '../clientStep.ts';
import type { Evidence, Fact } from './fact.ts';

/** The transactions for which a session had no watch. They are compared by zxid, since a server can lag. */
interface Lapse {
  readonly key: string;
  readonly path: string;
  readonly cause: Call | Notification;
  readonly after: bigint;
  /** The read that had set the watch that fired. */
  readonly set?: Call | undefined;
  /** The step that ended it, and the last transaction before that. */
  end?: { readonly step: ClientStep; readonly zxid: bigint };
}

interface Change {
  readonly step: ClientStep;
  readonly zxid: bigint;
}

/** Each lapse gets one fact, at the first change that another session made during it. */
export function findUnwatchedChanges({ steps, labelOf, timeText }: Evidence): Fact[] {
  const lapses = [...Map.groupBy(steps, ({ session }) => session).values()].flatMap(listLapses);
  const changes = indexChanges(steps, new Set(lapses.map(({ key }) => key)));
  return lapses.flatMap((lapse): Fact[] => {
    const { key, path, cause, set, end } = lapse;
    const { session } = cause;
    const step = findFirstChange(changes.get(key) ?? [], lapse, session);
    if (step === undefined) return [];
    const what = key === dataKey(path) ? path : `the children of ${path}`;
    const text = `${labelOf(session)} had no watch on ${what}: ${describeCause(cause, timeText(cause.timeMs))}`;
    return [{ step, session, text, shownBy: [set, cause, end?.step] }];
  });
}

const describeCause = (cause: Call | Notification, time: string): string =>
  cause.kind === 'notified'
    ? `its last one was used up by the notification at ${time}`
    : `its read at ${time} had set none`;

function indexChanges(
  steps: readonly ClientStep[],
  keys: ReadonlySet<string>,
): ReadonlyMap<string, readonly Change[]> {
  const changes = new Map<string, Change[]>([...keys].map((key) => [key, []]));
  if (keys.size === 0) return changes;
  for (const step of steps) {
    if (!('zxid' in step) || step.zxid === null) continue;
    for (const key of listChangedKeys(step)) changes.get(key)?.push({ step, zxid: step.zxid });
  }
  return changes;
}

function findFirstChange(
  changes: readonly Change[],
  { after, end }: Lapse,
  watcher: SessionId,
): ClientStep | undefined {
  for (let at = countLeading(changes, ({ zxid }) => zxid <= after); ; at++) {
    const change = changes[at];
    if (change === undefined || change.zxid > (end?.zxid ?? Infinity)) return undefined;
    if (change.step.session !== watcher) return change.step;
  }
}

/** `own` are one session's steps. Its watches are known only if the log has all of them. */
function listLapses(own: readonly ClientStep[]): readonly Lapse[] {
  if (!own.some(({ kind }) => kind === 'opened')) return [];
  const operations = own.flatMap((step) => (step.kind === 'call' ? step.operations : []));
  const wanted = new Set(operations.filter(({ watch }) => watch).map(findWatchKey));
  const persistent = operations.filter(({ type }) => type === OpCode.addWatch);
  const lapses: Lapse[] = [];
  const open = new Map<string, Lapse>();
  const watches = new Map<string, Call>();
  /** A read without a reply may have set a watch at any later time. */
  const unsure = new Set<string>();
  const start = (lapse: Lapse): void => {
    if (open.has(lapse.key) || unsure.has(lapse.key) || !wanted.has(lapse.key)) return;
    open.set(lapse.key, lapse);
    lapses.push(lapse);
  };
  const finish = (key: string, step: ClientStep, zxid: bigint | null): void => {
    const lapse = open.get(key);
    open.delete(key);
    if (lapse !== undefined) lapse.end = { step, zxid: zxid ?? lapse.after };
  };
  for (const step of own) {
    if (step.kind === 'ended') for (const key of [...open.keys()]) finish(key, step, step.zxid);
    if (step.kind === 'notified') {
      for (const key of listFiredKeys(step)) {
        const set = watches.get(key);
        watches.delete(key);
        // A client that restores its watches may send one that the log takes for fired.
        finish(key, step, null);
        if (set !== undefined && step.zxid !== null)
          start({ key, path: step.path, cause: step, after: step.zxid, set });
      }
    }
    if (step.kind !== 'call') continue;
    const zxid = step.state === 'answered' && !step.isReadOnly ? step.zxid : null;
    for (const operation of step.operations) {
      const key = findWatchKey(operation);
      if (key === null) continue;
      const isMissing = step.error === ErrorCode.NoNode && operation.type !== OpCode.exists;
      if (operation.watch && (zxid === null || !isMissing)) {
        finish(key, step, zxid);
        watches.set(key, step);
        if (zxid === null) unsure.add(key);
        else unsure.delete(key);
      } else if (zxid !== null && !watches.has(key))
        start({ key, path: operation.path, cause: step, after: zxid });
    }
  }
  // A recursive watch reports children by their own paths.
  return lapses.filter(({ path }) => !persistent.some((each) => isWithin(path, each.path)));
}

function listFiredKeys({ type, path }: Notification): readonly string[] {
  if (type === EventType.NodeDeleted) return [dataKey(path), childrenKey(path)];
  return [type === EventType.NodeChildrenChanged ? childrenKey(path) : dataKey(path)];
}
