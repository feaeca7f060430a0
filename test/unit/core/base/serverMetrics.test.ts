import { expect, test } from 'vitest';
import { PERCENTILE_WINDOW_COUNT, SummaryMetric } from '../../../../src/core/base/serverMetrics.ts';

test('percentiles are the nearest-rank values, whatever the order of arrival', () => {
  const summary = new SummaryMetric('advanced');
  expect(summary.quantiles([0.5])).toEqual([NaN]);
  for (let i = 0; i < 1000; i++) summary.add(((i * 37) % 1000) + 1.9);
  expect(summary.quantiles([0.5, 0.95, 0.99, 0.999])).toEqual([500, 950, 990, 999]);
  expect([summary.min, summary.max, summary.average]).toEqual([1, 1000, 500.5]);
});

test('percentiles forget old values, and the totals do not', () => {
  const summary = new SummaryMetric('advanced');
  for (const value of [900, 2]) {
    for (let i = 0; i < PERCENTILE_WINDOW_COUNT; i++) summary.add(value);
  }
  expect(summary.quantiles([1])).toEqual([2]);
  expect([summary.max, summary.count]).toEqual([900, 2 * PERCENTILE_WINDOW_COUNT]);
});

test('a transaction from a leader whose clock is ahead adds no latency', () => {
  const summary = new SummaryMetric('advanced');
  summary.addSince(1005, 1000);
  summary.addSince(993, 1000);
  expect([summary.count, summary.sum]).toEqual([1, 7]);
});
