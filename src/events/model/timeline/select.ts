/** Picks a timeline's entries by their type and server. Pure. */

import type { ProbeEvent } from '../../../core/ports/probe.ts';
import type { Entry } from './causalOrder.ts';
import type { Explanation } from './explainer.ts';

export const sidOf = ({ record }: Entry): number => Number(record.sid);

export type EntryOf<Type extends ProbeEvent['type']> = Entry & {
  readonly record: { readonly event: { readonly type: Type } };
};

/** The events of one type, of one server if `sid` is given. */
export const select = <Type extends ProbeEvent['type']>(
  entries: readonly Entry[],
  type: Type,
  sid?: number,
): readonly EntryOf<Type>[] =>
  entries.filter(
    (entry): entry is EntryOf<Type> =>
      entry.record.event.type === type && (sid === undefined || sidOf(entry) === sid),
  );

export type Explained = Entry & { readonly why: Explanation };

export const isExplained = (entry: Entry): entry is Explained => entry.why !== null;
