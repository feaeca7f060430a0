import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Queue } from '../../../../src/core/base/queue.ts';

test('a queue behaves like an array while it wraps around and grows', async () => {
  const operation = fc.constantFrom('push', 'push', 'push', 'shift', 'shift', 'pop');
  await fc.assert(
    fc.property(fc.array(operation, { maxLength: 100, size: 'max' }), (operations) => {
      const queue = new Queue<number>();
      const model: number[] = [];
      for (const [index, name] of operations.entries()) {
        if (name === 'push') for (const each of [queue, model]) each.push(index);
        const removed = name === 'push' ? [] : [queue[name](), model[name]()];
        expect(removed[0]).toBe(removed[1]);
        expect([...queue]).toEqual(model);
        expect([queue.peek(), queue.at(-1), queue.at(model.length)]).toEqual([
          model[0],
          undefined,
          undefined,
        ]);
      }
    }),
    { seed: 1, numRuns: 30 },
  );
});

test('iteration keeps its place when items are shifted and pushed meanwhile', () => {
  const queue = new Queue<number>();
  queue.push(0);
  queue.push(1);
  const seen = [];
  for (const item of queue) {
    seen.push(item);
    queue.shift();
    if (item < 4) queue.push(item + 2);
  }
  expect(seen).toEqual([0, 1, 2, 3, 4, 5]);
});

test('a queue is usable after it has freed a large buffer', () => {
  const queue = new Queue<number>();
  for (let item = 0; item < 10_000; item++) queue.push(item);
  while (queue.length > 1) queue.shift();
  expect(queue.shift()).toBe(9_999);
  queue.push(1);
  expect([...queue]).toEqual([1]);
});
