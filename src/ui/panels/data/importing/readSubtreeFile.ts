/** Reads an exported subtree in a Worker and fetches the result in small pieces. */

import { MAX_TEXT_BYTES } from '../../../base/util/fileText.ts';
import { sizeText } from '../../../base/util/sizeText.ts';
import { OwnWorker } from '../../../base/scheduling/ownWorker.ts';
import type { LongWork } from '../../../base/scheduling/longWork.ts';
import type { Subtree, SubtreeZnode } from '../subtree/subtreeFile.ts';
import type { PackedZnodes, SubtreeWorker } from './subtreeWorker.ts';

/** @throws Error if it is not an exported subtree, or is too large to be read */
export async function readSubtreeFile(
  file: Blob,
  { signal, progress }: LongWork,
): Promise<Subtree> {
  if (file.size > MAX_TEXT_BYTES) {
    throw new Error(
      `This file is ${sizeText(file.size)}, and the limit is ${sizeText(MAX_TEXT_BYTES)}. Export the tree in smaller parts.`,
    );
  }
  const worker = new OwnWorker<SubtreeWorker>(
    () => new Worker(new URL('./subtreeWorker.ts', import.meta.url), { type: 'module' }),
  );
  try {
    const { root, nodeCount } = await worker.answer(worker.remote.open(file), signal);
    const znodes: SubtreeZnode[] = [];
    while (znodes.length < nodeCount) {
      znodes.push(...unpack(await worker.answer(worker.remote.next(), signal)));
      progress(znodes.length, nodeCount);
    }
    return { root, znodes };
  } finally {
    worker.end();
  }
}

function* unpack({ znodes, bytes }: PackedZnodes): Generator<SubtreeZnode> {
  let at = 0;
  for (const { sizeBytes, ...znode } of znodes) {
    const data = sizeBytes === null ? null : bytes.subarray(at, (at += sizeBytes));
    yield { ...znode, data };
  }
}
