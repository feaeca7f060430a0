/** Estimates the size of the reply to a read, before the server has processed it. */

import type { DataTree } from '../tree/dataTree.ts';
import { JuteError, JuteReader } from '../wire/jute.ts';
import { OpCode } from '../wire/opCodes.ts';

/** A generous guess at the size of one name in a list of children. */
const CHILD_NAME_BYTES = 64;

/** A `multiRead` is not parsed, and counts as `multiReadBytes`. Requests with small replies count as 0. */
export function estimateReplyBytes(
  frame: Uint8Array,
  tree: DataTree,
  multiReadBytes: number,
): number {
  const request = new JuteReader(frame);
  request.int();
  const type = request.int();
  if (type === OpCode.multiRead) return multiReadBytes;
  if (type !== OpCode.getData && type !== OpCode.getChildren && type !== OpCode.getChildren2)
    return 0;
  const stat = tree.statOf(readPath(request));
  return type === OpCode.getData
    ? (stat?.dataLength ?? 0)
    : (stat?.numChildren ?? 0) * CHILD_NAME_BYTES;
}

/** A malformed request is answered with an error, which is small. */
function readPath(request: JuteReader): string {
  try {
    return request.string() ?? '';
  } catch (error) {
    if (error instanceof JuteError) return '';
    throw error;
  }
}
