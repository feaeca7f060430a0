/** Finds the writes without a version that replace a later version of a znode than their client had read. Pure. */

import { ErrorCode } from '../../../core/wire/errorCodes.ts';
import { OpCode } from '../../../core/wire/opCodes.ts';
import type { Call, Operation } from '../clientLog.ts';
import { type ClientStep, isWrite, listApplied } from '../clientStep.ts';
import type { Evidence, Fact } from './fact.ts';

interface Access {
  readonly call: Call;
  readonly operation: Operation;
}

/** A read counts for one write only, since the next may build on that write. */
export function findOverwrites({ steps, labelOf }: Evidence): Fact[] {
  const facts: Fact[] = [];
  /** By session and path. */
  const reads = new Map<string, Access>();
  const previous = linkWrites(steps);
  for (const call of steps) {
    if (call.kind !== 'call') continue;
    const { session, operations, error } = call;
    // A refused write has changed nothing, so the client may try again with what it had read.
    if (isWrite(call) && error !== null && error !== ErrorCode.Ok) continue;
    // A `check` guards its znode as well as a version on the write does.
    const guarded = new Set(
      operations.flatMap(({ path, version }) => (version === -1 ? [] : path)),
    );
    for (const operation of operations) {
      const { type, path } = operation;
      const key = `${session} ${path}`;
      if (type === OpCode.getData || type === OpCode.exists) reads.set(key, { call, operation });
      if (type !== OpCode.setData && type !== OpCode.delete) continue;
      const read = reads.get(key);
      reads.delete(key);
      if (read?.call.state !== 'answered' || read.call.settledAt > call.sentAt) continue;
      if (guarded.has(path) || error !== ErrorCode.Ok) continue;
      const { czxid, resultVersion: readVersion } = read.operation;
      const isDeletion = type === OpCode.delete;
      if (readVersion === null) continue;
      const last = previous.get(operation);
      // The reply to a deletion has no stat, so only the write before it shows what it deleted.
      const known = isDeletion ? last?.operation : operation;
      const replaced = (known?.resultVersion ?? 0) - (isDeletion ? 0 : 1);
      if (known?.czxid !== czxid || replaced <= readVersion) continue;
      const effect = isDeletion
        ? `deleted version ${replaced} or later`
        : `overwrote version ${replaced}`;
      const text = `${labelOf(session)} had read version ${readVersion} of ${path}, and this ${effect}`;
      facts.push({ step: call, session, text, shownBy: [read.call, last?.call] });
    }
  }
  return facts;
}

/** For each applied write, the one before it on the same path. */
function linkWrites(steps: readonly ClientStep[]): ReadonlyMap<Operation, Access | undefined> {
  const previous = new Map<Operation, Access | undefined>();
  const last = new Map<string, Access>();
  for (const call of steps.filter(isWrite)) {
    for (const operation of listApplied(call).filter(({ type }) => type !== OpCode.setACL)) {
      previous.set(operation, last.get(operation.path));
      last.set(operation.path, { call, operation });
    }
  }
  return previous;
}
