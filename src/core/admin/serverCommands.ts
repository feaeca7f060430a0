/** The AdminServer's commands about one server: its statistics, connections, sessions and watches. */

import { portOf } from '../config/hostPort.ts';
import type { FileEntry } from '../ports/disk.ts';
import { versionFolderOf } from '../server/fourLetterWords.ts';
import { monitorValues, uptimeMs } from '../server/monitorValues.ts';
import { ServerCnxn } from '../server/serverCnxn.ts';
import type { ServerCnxnFactory } from '../server/serverCnxnFactory.ts';
import type { BufferStats } from '../server/serverStats.ts';
import { SessionTrackerImpl } from '../server/sessionTrackerImpl.ts';
import { JavaDouble } from '../server/textFormat.ts';
import { readDirectory } from '../storage/dataDirectory.ts';
import { zxidToString } from '../wire/ids.ts';
import type { CommandContext, ReportCommand } from './command.ts';
import type { JsonObject } from './json.ts';

export const SERVER_COMMANDS: readonly ReportCommand[] = [
  { names: ['ruok'], run: () => ({}) },
  { names: ['configuration', 'conf', 'config'], run: configuration },
  {
    names: ['initial_configuration', 'icfg'],
    // ZooKeeper only keeps the text on a standalone server.
    run: ({ host, server }) => ({
      initial_configuration: server.mode === 'standalone' ? host.initialConfiguration : null,
    }),
  },
  {
    names: ['is_read_only', 'isro'],
    run: ({ server }) => ({ read_only: server.mode === 'read-only' }),
  },
  {
    names: ['monitor', 'mntr'],
    run: ({ factory, server }) => Object.fromEntries(monitorValues(factory, server)),
  },
  { names: ['server_stats', 'srvr'], needsFiles: true, run: serverStats },
  {
    names: ['stats', 'stat'],
    needsFiles: true,
    run: (context) => ({ ...serverStats(context), ...connections(context.factory, briefInfo) }),
  },
  {
    names: ['stat_reset', 'srst'],
    run({ server }) {
      server.serverStats.reset();
      return {};
    },
  },
  { names: ['connections', 'cons'], run: ({ factory }) => connections(factory, fullInfo) },
  {
    names: ['connection_stat_reset', 'crst'],
    run({ factory }) {
      for (const cnxn of factory.cnxns) cnxn.stats.reset();
      return {};
    },
  },
  {
    names: ['dirs'],
    needsFiles: true,
    run: ({ files }) => ({ datadir_size: totalBytes(files), logdir_size: totalBytes(files) }),
  },
  { names: ['last_snapshot', 'lsnp'], needsFiles: true, run: lastSnapshot },
  { names: ['dump'], run: dump },
  {
    names: ['hash'],
    run: ({ server }) => ({
      digests: server.db.tree.digestLog.map(({ zxid, treeDigest, version }) => ({
        zxid,
        digest: treeDigest,
        digest_version: version,
      })),
    }),
  },
  { names: ['watches', 'wchc'], run: watchesBySession },
  { names: ['watches_by_path', 'wchp'], run: watchesByPath },
  {
    names: ['watch_summary', 'wchs'],
    run({ server }) {
      const { connectionCount, pathCount, watchCount } = server.db.tree.watchesSummary();
      return {
        num_connections: connectionCount,
        num_paths: pathCount,
        num_total_watches: watchCount,
      };
    },
  },
];

function configuration({ factory, server }: CommandContext): JsonObject {
  const { dataDir, dataLogDir, maxClientCnxns } = factory.options;
  const { tickTimeMs, minSessionTimeoutMs, maxSessionTimeoutMs, serverId } = server.options;
  return {
    client_port: portOf(factory.addresses.clientAddress),
    data_dir: versionFolderOf(dataDir),
    data_log_dir: versionFolderOf(dataLogDir),
    tick_time: tickTimeMs,
    max_client_cnxns: maxClientCnxns,
    min_session_timeout: minSessionTimeoutMs,
    max_session_timeout: maxSessionTimeoutMs,
    server_id: server.mode === 'standalone' ? 0 : serverId,
    // ZooKeeper's value for the system's default.
    client_port_listen_backlog: -1,
  };
}

const totalBytes = (files: readonly FileEntry[]): number =>
  files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);

const bufferSizes = ({ last, min, max }: BufferStats): JsonObject => ({
  last_buffer_size: last,
  min_buffer_size: min,
  max_buffer_size: max,
});

function serverStats({ factory, server, files }: CommandContext): JsonObject {
  const stats = server.serverStats;
  const proposalSizes = server.proposalSizes();
  return {
    version: factory.options.version,
    read_only: server.mode === 'read-only',
    server_stats: {
      packets_sent: stats.packetsSentCount,
      packets_received: stats.packetsReceivedCount,
      fsync_threshold_exceed_count: stats.slowFlushCount,
      client_response_stats: bufferSizes(stats.clientResponse),
      provider_null: false,
      server_state: server.mode,
      outstanding_requests: server.requestsInProcess,
      min_latency: stats.latency.min,
      avg_latency: new JavaDouble(stats.latency.average),
      max_latency: stats.latency.max,
      data_dir_size: totalBytes(files),
      log_dir_size: totalBytes(files),
      last_processed_zxid: server.lastProcessedZxid,
      num_alive_client_connections: factory.cnxns.size,
      uptime: uptimeMs(server),
      auth_failed_count: stats.authFailedCount,
      non_mtlsremote_conn_count: stats.plainConnectionCounts.remote,
      non_mtlslocal_conn_count: stats.plainConnectionCounts.local,
    },
    client_response: bufferSizes(stats.clientResponse),
    ...(proposalSizes === null ? {} : { proposal_stats: bufferSizes(proposalSizes) }),
    node_count: server.db.tree.nodeCount,
  };
}

function connections(
  factory: ServerCnxnFactory,
  describe: (cnxn: ServerCnxn) => JsonObject,
): JsonObject {
  const all = [...factory.cnxns];
  return {
    connections: all.filter(({ isSecurePort }) => !isSecurePort).map(describe),
    secure_connections: all.filter(({ isSecurePort }) => isSecurePort).map(describe),
  };
}

const briefInfo = (cnxn: ServerCnxn): JsonObject => ({
  remote_socket_address: cnxn.connection.remoteAddress,
  interest_ops: cnxn.interestOps,
  outstanding_requests: cnxn.outstandingCount,
  packets_received: cnxn.stats.packetsReceivedCount,
  packets_sent: cnxn.stats.packetsSentCount,
});

function fullInfo(cnxn: ServerCnxn): JsonObject {
  const { stats } = cnxn;
  return {
    ...briefInfo(cnxn),
    session_id: cnxn.sessionId,
    last_operation: stats.lastOp,
    established: stats.establishedMs,
    session_timeout: cnxn.sessionTimeoutMs,
    last_cxid: stats.lastCxid,
    last_zxid: stats.lastZxid,
    last_response_time: stats.lastResponseTimeMs,
    last_latency: stats.lastLatencyMs,
    min_latency: stats.latency.min,
    avg_latency: Math.floor(stats.latency.average),
    max_latency: stats.latency.max,
  };
}

function lastSnapshot({ files, host }: CommandContext): JsonObject {
  const [newest] = readDirectory(files).snapshots;
  const timeMs = newest === undefined ? null : host.snapshotTimeMs(newest.name);
  if (newest === undefined || timeMs === null) return { zxid: 'ffffffffffffffff', timestamp: -1 };
  const zxid = zxidToString(newest.zxid).replace('0x', '');
  return { zxid, timestamp: Math.floor(timeMs / 1000) };
}

function dump({ server: { sessionTracker, db } }: CommandContext): JsonObject {
  // Only the server that expires sessions knows when they do.
  const expiries = sessionTracker instanceof SessionTrackerImpl ? sessionTracker.expiries() : [];
  return {
    expiry_time_to_session_ids: Object.fromEntries(
      expiries.map(([timeMs, ids]) => [String(Math.floor(timeMs)), ids]),
    ),
    session_id_to_ephemeral_paths: Object.fromEntries(
      [...db.tree.sessionsWithEphemerals].map(([id, paths]) => [String(id), [...paths]]),
    ),
  };
}

function watchesBySession({ server }: CommandContext): JsonObject {
  const entries = [...server.db.tree.dataWatches.byWatcher()].flatMap(([watcher, paths]) =>
    watcher instanceof ServerCnxn ? [[String(watcher.sessionId), paths] as const] : [],
  );
  return { session_id_to_watched_paths: Object.fromEntries(entries) };
}

function watchesByPath({ server }: CommandContext): JsonObject {
  const entries = [...server.db.tree.dataWatches.byPath()].map(([path, watchers]) => {
    const cnxns = [...watchers].filter((watcher) => watcher instanceof ServerCnxn);
    return [path, cnxns.map(({ sessionId }) => sessionId)] as const;
  });
  return { path_to_session_ids: Object.fromEntries(entries) };
}
