/** Names a transaction by what it does, such as "the deletion of /app". Pure. */

import { OpCode } from '../../../core/wire/opCodes.ts';
import { formatTxnLabel } from '../words/writeText.ts';
import { pathText } from '../words/pathText.ts';
import type { DroppedWrites } from '../../model/writes/writes.ts';
import type { TxnEffect, TxnLabel } from '../../model/writes/txnLabels.ts';

/** A longer path would take the headline's space. */
export const MAX_PATH_LENGTH = 30;

export function nameZnodes(path: string | null): string {
  if (path === null) return 'several znodes';
  return path.length > MAX_PATH_LENGTH ? 'a znode' : pathText(path);
}

/** A refused write has no effect, so it is named by its request. */
export function nameRequest(label: TxnLabel): string {
  const isNamed = label.path !== null && label.path.length <= MAX_PATH_LENGTH;
  return isNamed ? `“${formatTxnLabel(label)}”` : 'a write';
}

export function nameWrite({ txnType, path }: TxnEffect): string {
  const znodes = nameZnodes(path);
  switch (txnType) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL:
      return `the creation of ${znodes}`;
    case OpCode.delete:
      return `the deletion of ${znodes}`;
    case OpCode.setACL:
      return `the new ACL of ${znodes}`;
    default:
      return `the change to ${znodes}`;
  }
}

/**
 * Names the dropped write, or several as in `2 writes, including the creation of /b`. Returns null if none of them is
 * known to write a znode.
 */
export function nameDropped({ writes, isCounted }: DroppedWrites): string | null {
  const effect = writes.find((write) => write.effect !== null)?.effect;
  if (!effect) return null;
  const count = writes.filter(({ label }) => label !== null).length;
  if (count === 1) return nameWrite(effect);
  return `${isCounted ? '' : 'at least '}${count} writes, including ${nameWrite(effect)}`;
}

export const isOneWrite = ({ writes }: DroppedWrites): boolean =>
  writes.filter(({ label }) => label !== null).length <= 1;
