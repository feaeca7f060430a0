/** The words for a write and its fate that all views share. Pure. */

import { pathText } from './pathText.ts';
import type { DeletionCause, TxnLabel } from '../../model/writes/txnLabels.ts';
import type { WriteFate } from '../../model/writes/writeFate.ts';
import { OpCode, opName } from '../../../core/wire/opCodes.ts';
import { idList } from './sentence.ts';
import type { MemberChange } from '../../model/writes/reconfigs.ts';

const ACTIONS: ReadonlyMap<number, string> = new Map([
  [OpCode.setData, 'set'],
  [OpCode.createSession, 'new session'],
  [OpCode.closeSession, 'end session'],
  [OpCode.error, 'write'],
]);

/** `create`, `set`, `new session` */
export const nameAction = ({ op }: TxnLabel): string => ACTIONS.get(op) ?? opName(op);

/**
 * Returns alternative names for what a `reconfig` changes, longest first. Empty if the change is
 * not known.
 */
export const listChangeNames = ({ change }: TxnLabel): readonly string[] =>
  change ? nameChange(change) : [];

/** Describes the write's request, such as `set /app/x 42`. */
export function formatTxnLabel(label: TxnLabel): string {
  const { path, value, excerpt, laterCount = 0 } = label;
  const [action, [change]] = [nameAction(label), listChangeNames(label)];
  if (change !== undefined) return `${action}: ${change}`;
  const content = value ?? (excerpt === undefined ? null : `${excerpt}…`);
  const text = [action, path && pathText(path), content].filter((part) => part !== null).join(' ');
  const more = laterCount === 0 ? '' : ` and ${laterCount} more`;
  const atLeast = laterCount === 0 ? ' and perhaps more' : ` and at least ${laterCount} more`;
  const all = text + (label.mayHaveMore === true ? atLeast : more);
  return label.isInMulti === true ? `${all} in a multi` : all;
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

/**
 * Why a transaction deletes a znode that no client asked to delete. Each sentence is true whether or not the
 * transaction commits.
 */
export const CAUSE_SENTENCES: Readonly<Record<DeletionCause, string>> = {
  sessionEnd: 'The end of a session deletes its ephemeral znodes.',
  cleanup: 'The leader deletes an empty container, or a znode whose TTL has expired.',
};

/**
 * Returns alternative names for a change, longest first, such as "add voter 4". Each name mentions changed votes first.
 * Returns no names if only addresses change.
 */
function nameChange(change: MemberChange): readonly string[] {
  const { promoted, demoted, newObservers, removed, voters } = change;
  const name = (verb: string, role: string, sids: readonly number[]): readonly string[] => {
    const start = `${verb} ${role}${sids.length === 1 ? '' : 's'}`;
    const short = sids.map((sid) => `S${sid}`).join(', ');
    return sids.length === 0
      ? []
      : [`${start} ${idList(sids)}`, `${start} ${sids.join(',')}`, `${verb} ${short}`];
  };
  const newVoters = [`voters ${idList(voters)}`, `voters ${voters.join(',')}`];
  const [first, ...others] = [
    promoted.length > 0 && demoted.length > 0
      ? [`${name('replace', 'voter', demoted)[0]} with ${idList(promoted)}`, ...newVoters]
      : [...name('add', 'voter', promoted), ...name('remove', 'voter', demoted)],
    name('add', 'observer', newObservers),
    name(
      'remove',
      'server',
      removed.filter((sid) => !demoted.includes(sid)),
    ),
  ].filter((names) => names.length > 0);
  if (first === undefined || others.length === 0) return first ?? [];
  return [[first, ...others].map(([long]) => long).join(', '), ...newVoters];
}
