/** Finds out from the servers' transactions what has become of the writes that have no reply. Pure. */

import { ErrorCode } from '../../core/wire/errorCodes.ts';
import type { SessionId, Zxid } from '../../core/wire/ids.ts';
import { OpCode } from '../../core/wire/opCodes.ts';
import type { Call, Operation, TappedStep } from './clientLog.ts';
import { type ClientStep, isWrite } from './clientStep.ts';
import type { Txn } from './committedTxns.ts';
import type { IsComplete } from './missingTxns.ts';
import { CREATES, writeName } from './writeRequests.ts';

/** What follows a write without a reply in its session. */
interface Sequel {
  /** Of the next write with a reply. */
  readonly zxid?: Zxid;
  /** The first write on a later connection, if it has no reply either. */
  readonly retry?: Call | undefined;
}

/**
 * A session's writes are committed in the order in which they were sent. So a write without a reply can only have become
 * a transaction after the last reply that its session got, and before the session's next answered write.
 */
export function withOutcomes(
  steps: readonly TappedStep[],
  txns: readonly Txn[],
  isComplete: IsComplete,
): readonly ClientStep[] {
  const sequels = findSequels(steps);
  const left = new Map<SessionId, Txn[]>([...sequels.keys()].map(({ session }) => [session, []]));
  for (const txn of txns.toReversed()) left.get(txn.sessionId)?.push(txn);
  return steps.map((step) => {
    const own = left.get(step.session);
    if (step.kind !== 'call' || own === undefined) return step;
    // The oldest is last.
    while (step.zxid !== null && (own.at(-1)?.zxid ?? Infinity) <= step.zxid) own.pop();
    const [txn, sequel] = [own.at(-1), sequels.get(step)];
    if (sequel === undefined) return step;
    if (txn === undefined || !isResultOf(txn, step, sequel))
      return isComplete(step.timeMs, sequel.zxid) ? { ...step, isUnapplied: true } : step;
    own.pop();
    // In a sample, it may be the transaction of a later write of the same kind.
    const isCertain = isComplete(step.timeMs, txn.zxid) || !hasTwin(txn, step, sequels);
    return isCertain ? withOutcome(step, txn) : step;
  });
}

function findSequels(steps: readonly TappedStep[]): ReadonlyMap<Call, Sequel> {
  const sequels = new Map<Call, Sequel>();
  const later = new Map<SessionId, Sequel & { readonly next?: Call | undefined }>();
  for (const step of steps.toReversed()) {
    const sequel = later.get(step.session) ?? {};
    if (step.kind === 'resumed') later.set(step.session, { ...sequel, retry: sequel.next });
    if (!isWrite(step) || step.lost === 'request') continue;
    if (step.zxid === null) sequels.set(step, sequel);
    later.set(step.session, step.zxid === null ? { ...sequel, next: step } : { zxid: step.zxid });
  }
  return sequels;
}

function isResultOf(txn: Txn, call: Call, { zxid, retry }: Sequel): boolean {
  if (txn.zxid >= (zxid ?? Infinity) || !canBeResultOf(txn, call)) return false;
  // The leader refuses the writes of a connection that its session has left.
  return retry === undefined || txn.proposedMs < retry.timeMs || !canBeResultOf(txn, retry);
}

function hasTwin(txn: Txn, call: Call, sequels: ReadonlyMap<Call, Sequel>): boolean {
  for (const [other, { zxid }] of sequels) {
    const isBeside = other.session === call.session && zxid === sequels.get(call)?.zxid;
    if (other !== call && isBeside && canBeResultOf(txn, other)) return true;
  }
  return false;
}

const isPathOf = (path: string, { type, askedPath }: Operation): boolean =>
  path === askedPath || (CREATES.includes(type) && path.replace(/\d{10}$/, '') === askedPath);

function canBeResultOf({ txnType, paths, refused }: Txn, { type, operations }: Call): boolean {
  const isSameKind = (other: number): boolean =>
    other === type || (CREATES.includes(other) && CREATES.includes(type));
  return (
    (txnType === OpCode.error ? isSameKind(refused?.op ?? type) : isSameKind(txnType)) &&
    [...paths, ...(typeof refused?.path === 'string' ? [refused.path] : [])].every((path) =>
      operations.some((operation) => isPathOf(path, operation)),
    )
  );
}

function withOutcome(call: Call, txn: Txn): ClientStep {
  const { zxid, txnType, paths, errorCode, lacksPaths } = txn;
  // Only the leader's proposal says whether a multi was refused, and why any write was.
  if (errorCode === undefined && txnType === OpCode.error) return { ...call, isUnapplied: true };
  if (errorCode === undefined && lacksPaths === true) return call;
  const failed = findRefusedOperation(call, txn);
  // A multi can create several sequential znodes with one prefix.
  const left = [...paths];
  const operations = call.operations.map((operation) => {
    const at = left.findIndex((path) => isPathOf(path, operation));
    const [path = operation.path] = at < 0 ? [] : left.splice(at, 1);
    return { ...operation, path, ...(operation === failed && errorCode && { refusal: errorCode }) };
  });
  return { ...call, operations, zxid, error: errorCode ?? ErrorCode.Ok };
}

/** The operation at which a multi failed, unless another one has the same type and path. */
function findRefusedOperation({ type, operations }: Call, { refused }: Txn): Operation | undefined {
  if (type !== OpCode.multi || refused === undefined) return undefined;
  const matches = operations.filter(
    (each) => writeName(each.type) === writeName(refused.op) && each.askedPath === refused.path,
  );
  return matches.length === 1 ? matches[0] : undefined;
}
