import { expect, it } from 'vitest';
import { computeDurabilityCurves } from '../../../../../../src/extras/lab/durabilityCurves.ts';
import {
  describeCurves,
  explainShortOutages,
} from '../../../../../../src/extras/lab/pages/lab/whatif/whatIfText.ts';

it('explains an outage that is shorter than ZooKeeper’s wait for a better vote', () => {
  const results = [3.5, 900].map((outageMs) => ({ leader: 2, outageMs }));
  expect(explainShortOutages(results, 'quick')).toContain('skips ZooKeeper’s 200 ms wait');
});

it.each([
  ['no outage', 2, 0, 'quick'],
  ['an outage that includes the wait', 2, 204, 'quick'],
  ['an outage that has not ended', null, 3.5, 'quick'],
  ['realistic timing, which always waits', 2, 3.5, 'real'],
] as const)('does not mention a skipped wait for %s', (_, leader, outageMs, pace) => {
  expect(explainShortOutages([{ leader, outageMs }], pace)).toBe('');
});

it.each([
  [[null, null, null], 'In all 3 runs, the write never becomes safe'],
  [[null, 2, null], 'In 2 of 3 runs, the write never becomes safe'],
  [[null], 'In the only run so far, the write never becomes safe'],
  [[1, 2], 'the write survives a power failure in all 2 runs'],
])('counts the runs as the chart does, if the write is safe after %j ms', (times, text) => {
  const curves = computeDurabilityCurves(
    times.map((safeAfterMs) => ({ safeAfterMs, answeredAfterMs: null })),
  );
  expect(describeCurves(curves)).toContain(text);
});
