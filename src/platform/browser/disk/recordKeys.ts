/** The keys in a data directory's database: file records and the journal mark. */

import type { Segment } from './diskFile.ts';

/** This name cannot collide with a file in a data directory. */
const JOURNAL_NAME = 'journal';

/** The file and segment that a key refers to, or null for a metadata key. */
export function parseKey(key: IDBValidKey): { name: string; segment: Segment } | null {
  if (!Array.isArray(key)) return null;
  const [name, offset, length]: readonly IDBValidKey[] = key;
  if (typeof name !== 'string' || typeof offset !== 'number' || typeof length !== 'number')
    return null;
  if (name === JOURNAL_NAME) return null;
  return { name, segment: { offset, length, bytes: null } };
}

/**
 * Present while the journal of an earlier release may hold newer data than the database. Its value is
 * `{ format, number }`, where `number` is the last journal record that is in the database.
 */
export const JOURNAL_KEY: IDBValidKey = [JOURNAL_NAME, 1, 0];
export const JOURNAL_FORMAT = 1;
