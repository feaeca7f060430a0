/** Sampling thins a load, but not the writes of a person. */

import { expect, it } from 'vitest';
import { zxid } from '../../../src/core/wire/ids.ts';
import { EventSampler } from '../../../src/events/thinning.ts';

it('keeps the first single write after a load', () => {
  const sampler = new EventSampler(200);
  const keeps = (counter: number, nowMs: number): boolean =>
    sampler.keeps(
      { topic: 'txn', type: 'appended', zxid: zxid(BigInt(counter)), sizeBytes: 1 },
      nowMs,
    );
  const load = Array.from({ length: 10_000 }, (_, index) => keeps(index, index / 10));
  expect(load.filter(Boolean).length).toBeLessThan(500);
  expect(keeps(10_001, 2_000)).toBe(true);
});
