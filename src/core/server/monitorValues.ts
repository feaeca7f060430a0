/** The values that `mntr`, the AdminServer and the Prometheus endpoint report. */

import type { SummaryMetric } from '../base/serverMetrics.ts';
import type { ServerCnxnFactory } from './serverCnxnFactory.ts';
import { JavaDouble } from './textFormat.ts';
import type { MonitorValue, ZooKeeperServer } from './zooKeeperServer.ts';

const PERCENTILES = { p50: 0.5, p95: 0.95, p99: 0.99, p999: 0.999 };

/** Everything that `mntr` prints, without the `zk_` prefix. */
export function monitorValues(
  factory: ServerCnxnFactory,
  server: ZooKeeperServer,
): readonly MonitorValue[] {
  const { counters, summaries } = server.db.metrics;
  return [
    ['version', factory.options.version],
    ['server_state', server.mode],
    ...currentValues(factory, server),
    ...Object.entries(counters),
    ...Object.entries(summaries).flatMap(([name, summary]) => summaryValues(name, summary)),
  ];
}

/** The values that exist only while a server is serving. */
export function currentValues(
  factory: ServerCnxnFactory,
  server: ZooKeeperServer,
): readonly MonitorValue[] {
  const { serverStats: stats, db } = server;
  const fileDescriptors = factory.options.fileDescriptors?.();
  const common = {
    ephemerals_count: db.tree.ephemeralsCount,
    num_alive_connections: factory.cnxns.size,
    avg_latency: new JavaDouble(stats.latency.average),
    outstanding_requests: server.requestsInProcess,
    znode_count: db.tree.nodeCount,
    global_sessions: db.sessionsWithTimeouts.size,
    non_mtls_remote_conn_count: stats.plainConnectionCounts.remote,
    last_client_response_size: stats.clientResponse.last,
    packets_sent: stats.packetsSentCount,
    packets_received: stats.packetsReceivedCount,
    max_client_response_size: stats.clientResponse.max,
    watch_count: db.tree.watchCount,
    auth_failed_count: stats.authFailedCount,
    min_latency: stats.latency.min,
    max_file_descriptor_count: fileDescriptors?.maxCount,
    approximate_data_size: db.tree.approximateDataSize,
    open_file_descriptor_count: fileDescriptors?.openCount,
    // Only a read-only server has local sessions, and it reports them itself.
    local_sessions: 0,
    uptime: uptimeMs(server),
    max_latency: stats.latency.max,
    min_client_response_size: stats.clientResponse.min,
    non_mtls_local_conn_count: stats.plainConnectionCounts.local,
  };
  const values = new Map(server.monitorValues());
  for (const [name, value] of Object.entries(common)) {
    if (value !== undefined && !values.has(name)) values.set(name, value);
  }
  return [...values];
}

/** Whole milliseconds since the role began. */
export const uptimeMs = ({ world, serverStats }: ZooKeeperServer): number =>
  Math.floor(world.clock.now() - serverStats.startTimeMs);

function summaryValues(name: string, summary: SummaryMetric): readonly MonitorValue[] {
  const values: MonitorValue[] = [
    [`avg_${name}`, new JavaDouble(summary.average)],
    [`min_${name}`, summary.min],
    [`max_${name}`, summary.max],
    [`cnt_${name}`, summary.count],
    [`sum_${name}`, summary.sum],
  ];
  if (summary.detail === 'basic') return values;
  const quantiles = summary.count === 0 ? [] : summary.quantiles(Object.values(PERCENTILES));
  return values.concat(
    Object.keys(PERCENTILES).map((prefix, index) => [`${prefix}_${name}`, quantiles[index] ?? 0]),
  );
}
