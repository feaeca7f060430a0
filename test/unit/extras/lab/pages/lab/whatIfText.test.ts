import { expect, it } from 'vitest';
import { explainShortOutages } from '../../../../../../src/extras/lab/pages/lab/whatif/whatIfText.ts';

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
