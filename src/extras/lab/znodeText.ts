/** Reads a znode's data as text from a simulated server's memory. Returns null if the znode does not exist. */

import type { LabWorld } from './labWorld.ts';
import type { Sid } from '../../core/wire/ids.ts';

const decoder = new TextDecoder();

export function readZnodeText(
  ensemble: LabWorld['ensemble'],
  server: Sid,
  path: string,
): string | null {
  const node = ensemble.memory(server)?.getNode(path) ?? null;
  return node === null ? null : decoder.decode(node.data ?? new Uint8Array());
}
