/** How long a link waits for a silent tab. */

import { expect, it } from 'vitest';
import {
  AdaptiveTimeout,
  KeepAliveGapTracker,
} from '../../../../src/room/transport/adaptiveTimeout.ts';

/** The silence that it accepts after keep-alives with these pauses. */
function limitAfter(pausesMs: readonly number[]): number {
  const timeout = new AdaptiveTimeout(() => 4_000);
  let nowMs = 0;
  for (const pauseMs of pausesMs) timeout.heard((nowMs += pauseMs));
  return timeout.limitMs(nowMs);
}

const PUNCTUAL = Array.from({ length: 30 }, () => 500);

it('the timeout grows after late keep-alives, and shrinks to its minimum later', () => {
  expect(limitAfter(PUNCTUAL)).toBe(4_000);
  expect(limitAfter([...PUNCTUAL, 1_500])).toBe(6_000);
  expect(limitAfter([...PUNCTUAL, 1_500, ...PUNCTUAL])).toBe(4_000);
});

it('the timeout has a limit, and ignores long absences', () => {
  expect(limitAfter([...PUNCTUAL, 5_000])).toBe(10_000);
  expect(limitAfter([...PUNCTUAL, 60_000])).toBe(4_000);
});

it('the deadline stays where it was when the silence started', () => {
  const [timeout, shared] = [new AdaptiveTimeout(() => 4_000), new KeepAliveGapTracker()];
  for (let nowMs = 0; nowMs < 20_000; nowMs += 500) timeout.heard(nowMs, shared);
  shared.note(2_000, 20_000);
  timeout.heard(20_000, shared);
  expect([20_000, 27_000].map((nowMs) => timeout.limitMs(nowMs, shared))).toEqual([8_000, 8_000]);
});
