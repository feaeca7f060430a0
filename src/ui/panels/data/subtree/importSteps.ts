/** The steps of a bulk change, and how they are batched into `multi` requests. */

import { Op } from '../../../../client/zooKeeper.ts';
import type { Stat } from '../../../../core/wire/dataRecords.ts';
import type { MultiOp } from '../../../../core/wire/multiRecords.ts';
import type { LongWork } from '../../../base/scheduling/longWork.ts';
import type { SubtreeZnode } from './subtreeFile.ts';

/** Identifies the data and the ACL that a znode had when it was previewed. */
export type SeenVersions = Pick<Stat, 'version' | 'aversion' | 'mzxid'>;

/** A step with `seen` fails if its znode has another version. */
export type ImportStep = { readonly path: string; readonly seen?: SeenVersions | undefined } & (
  | { readonly kind: 'create' | 'change'; readonly znode: SubtreeZnode }
  | { readonly kind: 'acl'; readonly znode: SubtreeZnode }
  | { readonly kind: 'delete' }
  /** Creates and deletes a znode, which raises its parent's sequence counter by one. */
  | { readonly kind: 'placeholder' }
);

/** Empty for an ACL, since a `multi` cannot set one. */
export function opsOf(step: ImportStep): readonly MultiOp[] {
  switch (step.kind) {
    case 'create':
      return [Op.create(step.path, step.znode.data, { acl: step.znode.acl })];
    case 'change':
      return [Op.setData(step.path, step.znode.data, step.seen?.version)];
    case 'delete':
      return [Op.delete(step.path, step.seen?.version)];
    case 'placeholder':
      return [Op.create(step.path), Op.delete(step.path)];
    case 'acl':
      return [];
  }
}

/** The permissions and the two lengths of an entry in an ACL. */
const ENTRY_BYTES = 12;

/** The approximate size of the step's request. Non-ASCII text takes up to three times as much. */
export function sizeOf(step: ImportStep): number {
  if (step.kind === 'delete' || step.kind === 'placeholder') return step.path.length;
  const { data, acl } = step.znode;
  const sizeWithoutAcl = step.path.length + (data?.length ?? 0);
  if (step.kind === 'change') return sizeWithoutAcl;
  return acl.reduce(
    (sum, { id: { scheme, id } }) => sum + ENTRY_BYTES + scheme.length + id.length,
    sizeWithoutAcl,
  );
}

/** Steps in one `multi`. Few enough not to delay other requests. */
const MULTI_STEP_COUNT = 100;
/** Data and ACLs in one `multi`. Well below `jute.maxbuffer`. */
const MULTI_BYTES = 256 * 1024;

/** Sends the steps in batches. Skips ACLs, since a `multi` cannot set one. */
export async function sendInMultis(
  steps: Iterable<ImportStep>,
  work: LongWork,
  send: (ops: readonly MultiOp[]) => Promise<unknown>,
  batchSize = MULTI_STEP_COUNT,
): Promise<void> {
  let doneCount = 0;
  for (const batch of batchesOf(steps, batchSize)) {
    work.signal.throwIfAborted();
    await send(batch.flatMap(opsOf));
    doneCount += batch.length;
    work.progress(doneCount);
  }
}

function* batchesOf(
  steps: Iterable<ImportStep>,
  batchSize: number,
): Generator<readonly ImportStep[]> {
  let batch: ImportStep[] = [];
  let sizeBytes = 0;
  for (const step of steps) {
    if (step.kind === 'acl') continue;
    const stepBytes = sizeOf(step);
    const isFull = batch.length >= batchSize || sizeBytes + stepBytes > MULTI_BYTES;
    if (isFull && batch.length > 0) {
      yield batch;
      batch = [];
      sizeBytes = 0;
    }
    batch.push(step);
    sizeBytes += stepBytes;
  }
  if (batch.length > 0) yield batch;
}
