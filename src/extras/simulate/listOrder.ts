/** The orders in which a run can hand a program the names of children and ephemeral znodes. Pure. */

/** `server` is the hash order of the reply. `ascending` is what a program that forgets to sort expects. */
export type ListOrder = 'server' | 'ascending' | 'descending';

const SEQUENCE_NUMBER = /\d{10}$/;

/** Sequential znodes are ordered by their number, whatever precedes it, and others by name. */
const sortKey = (name: string): string => (SEQUENCE_NUMBER.exec(name)?.[0] ?? '') + name;

/** Reorders `names` in place. Returns whether they are then in any order but ascending. */
export function arrangeNames(names: string[], order: ListOrder): boolean {
  const ascending = names
    .map((name) => ({ name, key: sortKey(name) }))
    .sort((one, other) => (one.key < other.key ? -1 : 1))
    .map(({ name }) => name);
  if (order !== 'server') {
    const arranged = order === 'ascending' ? ascending : ascending.toReversed();
    for (const [at, name] of arranged.entries()) names[at] = name;
  }
  return names.some((name, at) => name !== ascending[at]);
}
