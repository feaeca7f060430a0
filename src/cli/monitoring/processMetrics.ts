/** Measures this process: its file descriptors, CPU time and memory. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { type MetricFamily, singleSample } from '../../core/admin/prometheus.ts';
import type { PeerOptions } from '../../core/quorum/runningPeer.ts';

const LIMITS_FILE = '/proc/self/limits';

/** Returns a function that counts file descriptors, or undefined on a system without Linux's `/proc`. */
export function fileDescriptorCounter(): PeerOptions['fileDescriptors'] {
  if (!existsSync(LIMITS_FILE)) return undefined;
  const limit = /^Max open files\s+(\d+)/m.exec(readFileSync(LIMITS_FILE, 'utf8'))?.[1];
  if (limit === undefined) return undefined;
  const maxCount = Number(limit);
  return () => {
    try {
      // The listing includes its own descriptor.
      return { openCount: readdirSync('/proc/self/fd').length - 1, maxCount };
    } catch (error) {
      const code = error instanceof Error && 'code' in error ? error.code : null;
      if (code === 'EMFILE' || code === 'ENFILE') return { openCount: maxCount, maxCount };
      throw error;
    }
  };
}

/** The standard `process_*` metrics of Prometheus clients. */
export function processMetrics(
  fileDescriptors: PeerOptions['fileDescriptors'],
): readonly MetricFamily[] {
  const { user, system } = process.cpuUsage();
  const counts = fileDescriptors?.();
  return [
    singleSample('counter', 'process_cpu_seconds_total', (user + system) / 1e6),
    singleSample('gauge', 'process_start_time_seconds', performance.timeOrigin / 1000),
    // Linux reads the size from a file.
    ...(counts !== undefined && counts.openCount >= counts.maxCount
      ? []
      : [singleSample('gauge', 'process_resident_memory_bytes', process.memoryUsage.rss())]),
    ...(counts === undefined
      ? []
      : [
          singleSample('gauge', 'process_open_fds', counts.openCount),
          singleSample('gauge', 'process_max_fds', counts.maxCount),
        ]),
  ];
}
