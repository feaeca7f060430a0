import { expect, test } from 'vitest';
import { LinkedList } from '../../../../src/core/base/linkedList.ts';

type Named = LinkedList<{ name: string }>;

function listOf(...names: string[]) {
  const list: Named = new LinkedList();
  return { list, entries: names.map((name) => list.append({ name })) };
}

const namesIn = (list: Named) => list.toArray().map(({ name }) => name);

test.each([
  [0, ['b', 'c', 'd']],
  [1, ['a', 'c', 'd']],
  [2, ['a', 'b', 'd']],
])('keeps the order when item %i is removed', (index, expected) => {
  const { list, entries } = listOf('a', 'b', 'c');
  entries[index]?.remove();
  list.append({ name: 'd' });
  expect(namesIn(list)).toEqual(expected);
});

test('removing an item again leaves the others alone', () => {
  const { list, entries } = listOf('a', 'b', 'c');
  entries[1]?.remove();
  entries[2]?.remove();
  entries[1]?.remove();
  expect(namesIn(list)).toEqual(['a']);
});
