/** Names a transaction by what it does, such as "the deletion of /app". Pure. */

import { OpCode } from '../../../core/wire/opCodes.ts';
import { formatTxnLabel, pathText } from '../../../events/narration/index.ts';
import type { TxnEffect, TxnLabel } from '../../../events/model/index.ts';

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
