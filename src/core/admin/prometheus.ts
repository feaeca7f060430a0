/**
 * A server's metrics in Prometheus's text format, with the names, types and quantiles of
 * the `PrometheusMetricsProvider` of ZooKeeper 3.10.
 */

import type { SummaryMetric } from '../base/serverMetrics.ts';
import type { MonitoredPeer } from '../quorum/runningPeer.ts';
import { currentValues } from '../server/monitorValues.ts';
import { JavaDouble } from '../server/textFormat.ts';
import { findServing } from './command.ts';

export interface MetricFamily {
  readonly name: string;
  readonly type: 'counter' | 'gauge' | 'summary';
  /** `suffix` follows the name, such as `_sum` or the labels. */
  readonly samples: readonly (readonly [suffix: string, value: number])[];
}

const QUANTILES = { basic: [0.5], advanced: [0.5, 0.95, 0.99] };

export const singleSample = (
  type: 'counter' | 'gauge',
  name: string,
  value: number,
): MetricFamily => ({ name, type, samples: [['', value]] });

/** As in ZooKeeper, a server that is not serving has counters and summaries, but no gauges. */
export function collectMetrics(peer: MonitoredPeer): readonly MetricFamily[] {
  const { counters, summaries } = peer.db.metrics;
  const serving = findServing(peer);
  const current = serving === null ? [] : currentValues(serving.factory, serving.server);
  return [
    ...current.flatMap(([name, value]) => {
      const number = value instanceof JavaDouble ? value.value : value;
      return typeof number === 'number' ? [singleSample('gauge', name, number)] : [];
    }),
    ...Object.entries(counters).map(([name, value]) =>
      singleSample('counter', name.endsWith('_total') ? name : `${name}_total`, value),
    ),
    ...Object.entries(summaries).map(([name, summary]) => summaryFamily(name, summary)),
  ];
}

function summaryFamily(name: string, summary: SummaryMetric): MetricFamily {
  const fractions = QUANTILES[summary.detail];
  const quantiles = summary
    .quantiles(fractions)
    .map((value, index) => [`{quantile="${fractions[index]}",}`, value] as const);
  const totals = [['_count', summary.count] as const, ['_sum', summary.sum] as const];
  return { name, type: 'summary', samples: [...quantiles, ...totals] };
}

export function formatMetrics(families: readonly MetricFamily[]): string {
  const lines = families.flatMap(({ name, type, samples }) => [
    `# HELP ${name} ${name}`,
    `# TYPE ${name} ${type}`,
    ...samples.map(([suffix, value]) => `${name}${suffix} ${new JavaDouble(value).toString()}`),
  ]);
  return lines.map((line) => `${line}\n`).join('');
}
