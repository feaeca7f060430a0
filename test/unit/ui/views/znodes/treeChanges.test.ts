/** Keeps a list of children up to date from watch events alone. */

import { expect, test } from 'vitest';
import { ChangeBatch, withChanges } from '../../../../../src/ui/views/znodes/treeChanges.ts';

test('the list stays sorted and free of duplicates as names are added and removed', () => {
  const changed = withChanges(['b', 'd', 'f'], {
    added: new Set(['g', 'a', 'd', 'e']),
    removed: new Set(['b', 'x']),
  });
  expect(changed).toEqual(['a', 'd', 'e', 'f', 'g']);
});

test('the last event wins for a znode that is created and deleted in quick succession', () => {
  const batch = new ChangeBatch();
  batch.child('/p/x', true);
  batch.child('/p/x', false);
  batch.child('/p/y', false);
  batch.child('/p/y', true);
  const changes = batch.take().parents.get('/p');
  expect(changes).toEqual({ added: new Set(['y']), removed: new Set(['x']) });
  expect(batch.take().parents.size).toBe(0);
});
