/** Sampling thins a load, but not the writes of a person. */

import { expect, it } from 'vitest';
import { zxid } from '../../../src/core/wire/ids.ts';
import { EventSampler } from '../../../src/events/recording/thinning.ts';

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

it('keeps every event of a short burst, and of the next one after a load', () => {
  const sampler = new EventSampler(200);
  /** As on the leader of seven servers, 25 events for each transaction and one transaction a millisecond. */
  const countMissed = (fromMs: number, txnCount: number): number =>
    Array.from({ length: 25 * txnCount }, (_, index) => fromMs + Math.floor(index / 25)).filter(
      (atMs) =>
        !sampler.keeps(
          { topic: 'txn', type: 'appended', zxid: zxid(BigInt(atMs)), sizeBytes: 1 },
          atMs,
        ),
    ).length;
  expect(countMissed(0, 60)).toBe(0);
  expect(countMissed(1_000, 20_000)).toBeGreaterThan(25 * 19_500);
  expect(countMissed(25_000, 60)).toBe(0);
});
