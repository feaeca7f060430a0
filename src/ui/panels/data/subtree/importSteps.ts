/** The steps of a bulk change, and how they are batched into `multi` requests. */

import { Op } from '../../../../client/zooKeeper.ts';
import type { MultiOp } from '../../../../core/wire/multiRecords.ts';
import type { LongWork } from '../../../base/scheduling/longWork.ts';
import type { SubtreeZnode } from './subtreeFile.ts';

export type ImportStep =
  | { readonly kind: 'create' | 'change'; readonly path: string; readonly znode: SubtreeZnode }
  | { readonly kind: 'acl'; readonly path: string; readonly znode: SubtreeZnode }
  | { readonly kind: 'delete'; readonly path: string };

/** Null for an ACL, since a `multi` cannot set one. */
export function opOf(step: ImportStep): MultiOp | null {
  switch (step.kind) {
    case 'create':
      return Op.create(step.path, step.znode.data, { acl: step.znode.acl });
    case 'change':
      return Op.setData(step.path, step.znode.data);
    case 'delete':
      return Op.delete(step.path);
    case 'acl':
      return null;
  }
}

/** The permissions and the two lengths of an entry in an ACL. */
const ENTRY_BYTES = 12;

/** The approximate size of the step's request. Non-ASCII text takes up to three times as much. */
export function sizeOf(step: ImportStep): number {
  if (step.kind === 'delete') return step.path.length;
  const { data, acl } = step.znode;
  const sizeWithoutAcl = step.path.length + (data?.length ?? 0);
  if (step.kind === 'change') return sizeWithoutAcl;
  return acl.reduce(
    (sum, { id: { scheme, id } }) => sum + ENTRY_BYTES + scheme.length + id.length,
    sizeWithoutAcl,
  );
}

/** Operations in one `multi`. Few enough not to delay other requests. */
const MULTI_OP_COUNT = 100;
/** Data and ACLs in one `multi`. Well below `jute.maxbuffer`. */
const MULTI_BYTES = 256 * 1024;

/** Sends the steps in batches. Skips ACLs, since a `multi` cannot set one. */
export async function sendInMultis(
  steps: Iterable<ImportStep>,
  work: LongWork,
  send: (ops: readonly MultiOp[]) => Promise<unknown>,
  batchSize = MULTI_OP_COUNT,
): Promise<void> {
  let doneCount = 0;
  for (const ops of multisOf(steps, batchSize)) {
    work.signal.throwIfAborted();
    await send(ops);
    doneCount += ops.length;
    work.progress(doneCount);
  }
}

function* multisOf(steps: Iterable<ImportStep>, batchSize: number): Generator<readonly MultiOp[]> {
  let ops: MultiOp[] = [];
  let sizeBytes = 0;
  for (const step of steps) {
    const op = opOf(step);
    if (op === null) continue;
    const opBytes = sizeOf(step);
    const isFull = ops.length >= batchSize || sizeBytes + opBytes > MULTI_BYTES;
    if (isFull && ops.length > 0) {
      yield ops;
      ops = [];
      sizeBytes = 0;
    }
    ops.push(op);
    sizeBytes += opBytes;
  }
  if (ops.length > 0) yield ops;
}
