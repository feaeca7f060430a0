/** Reads an exported subtree in a Worker and fetches the result in small pieces. */

import { MAX_TEXT_BYTES } from '../util/fileText.ts';
import { sizeText } from '../util/sizeText.ts';
import { OwnWorker } from '../scheduling/ownWorker.ts';
import type { LongWork } from '../scheduling/longWork.ts';
import type { Subtree, SubtreeNode } from './subtreeFile.ts';
import type { PackedNodes, SubtreeWorker } from './subtreeWorker.ts';

/** @throws Error for people if it is not an exported subtree, or is too large to be read */
export async function readSubtreeFile(
  file: Blob,
  { signal, progress }: LongWork,
): Promise<Subtree> {
  if (file.size > MAX_TEXT_BYTES) {
    throw new Error(
      `This file has ${sizeText(file.size)}, and Import takes at most ${sizeText(MAX_TEXT_BYTES)}. Export the tree in smaller parts.`,
    );
  }
  const worker = new OwnWorker<SubtreeWorker>(
    () => new Worker(new URL('./subtreeWorker.ts', import.meta.url), { type: 'module' }),
  );
  try {
    const { root, nodeCount } = await worker.answer(worker.remote.open(file), signal);
    const nodes: SubtreeNode[] = [];
    while (nodes.length < nodeCount) {
      nodes.push(...unpacked(await worker.answer(worker.remote.next(), signal)));
      progress(nodes.length, nodeCount);
    }
    return { root, nodes };
  } finally {
    worker.end();
  }
}

function* unpacked({ nodes, bytes }: PackedNodes): Generator<SubtreeNode> {
  let at = 0;
  for (const { sizeBytes, ...node } of nodes) {
    const data = sizeBytes === null ? null : bytes.subarray(at, (at += sizeBytes));
    yield { ...node, data };
  }
}
