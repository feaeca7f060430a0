/**
 * A server's metrics in Prometheus's text format, with the names, types and quantiles of
 * ZooKeeper's `PrometheusMetricsProvider`. Version 3.10 added `_total` to the name of every counter, and replaced the
 * quantile 0.9 with 0.95. Dashboards of both versions are in use, so both forms are exported.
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

const QUANTILES = { basic: [0.5], advanced: [0.5, 0.9, 0.95, 0.99] };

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
    ...Object.entries(counters).flatMap(([name, value]) =>
      counterNames(name).map((each) => singleSample('counter', each, value)),
    ),
    ...Object.entries(summaries).map(([name, summary]) => summaryFamily(name, summary)),
  ];
}

/** The counters that are new in 3.10 have no older name. */
function counterNames(name: string): readonly string[] {
  const current = name.endsWith('_total') ? name : `${name}_total`;
  return /^(op_count|ttl_node)_/.test(name) ? [current] : [name, current];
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
