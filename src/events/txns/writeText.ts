/** The words for a write and its fate that all views share. Pure. */

import { pathText } from '../text/pathText.ts';
import type { DeletionCause, TxnLabel } from './txnLabels.ts';
import type { WriteFate } from './writeFate.ts';

/** What was asked, such as `set /app/x 42`. */
export function formatTxnLabel(label: TxnLabel): string {
  const { action, path, value, excerpt, laterCount = 0, changeNames: [change] = [] } = label;
  if (change !== undefined) return `${action}: ${change}`;
  const content = value ?? (excerpt === undefined ? null : `${excerpt}…`);
  const text = [action, path && pathText(path), content].filter((part) => part !== null).join(' ');
  if (label.isInMulti === true) return `${text} in a multi`;
  return laterCount === 0 ? text : `${text} and ${laterCount} more`;
}

/** `refused with NoNode` */
export const formatRefusal = (label: TxnLabel | null): string =>
  label?.error === undefined ? 'refused' : `refused with ${label.error}`;

/** A few words that can follow the name of the write. */
export function formatFate(fate: WriteFate, label: TxnLabel | null): string {
  switch (fate.kind) {
    case 'open':
      return 'no commit known';
    case 'committed':
      return 'committed';
    case 'refused':
      return formatRefusal(label);
    case 'lost':
      return fate.isRolledBack ? 'lost and rolled back' : 'lost';
  }
}

/** Why a transaction deletes a znode that no client asked to delete. These hold whatever its fate. */
export const CAUSE_SENTENCES: Readonly<Record<DeletionCause, string>> = {
  sessionEnd: 'The end of a session deletes its ephemeral znodes.',
  cleanup: 'The leader deletes an empty container, or a znode whose TTL has expired.',
};
