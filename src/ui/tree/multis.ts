/** Sends the steps of a change to many nodes, as many in one `multi` as a server handles quickly. */

import type { MultiOp } from '../../core/wire/multiRecords.ts';
import type { LongWork } from '../scheduling/longWork.ts';
import { type ImportStep, opOf, sizeOf } from './importStep.ts';

/** Operations in one `multi`. Few enough not to delay other requests. */
const MULTI_OP_COUNT = 100;
/** Data and access lists in one `multi`. Well below `jute.maxbuffer`. */
const MULTI_BYTES = 256 * 1024;

/** Sends the steps in batches. Skips access lists, since a `multi` cannot set one. */
export async function inMultis(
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
