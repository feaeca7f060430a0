/** Opens a server's AdminServer and Prometheus ports, if its configuration asks for them. */

import { join } from 'node:path';
import { AdminCommands } from '../../core/admin/adminCommands.ts';
import { collectMetrics, formatMetrics } from '../../core/admin/prometheus.ts';
import type { AdminSettings, PrometheusSettings } from '../../core/config/monitoringSettings.ts';
import type { MonitoredPeer } from '../../core/quorum/runningPeer.ts';
import type { Handshake } from '../../platform/node/tls/handshakeConnection.ts';
import { acceptHandshake } from '../../platform/node/tls/serverSecurity.ts';
import { TlsEndpoint } from '../../platform/node/tls/tlsEndpoint.ts';
import { adminHost, type HostFacts } from './adminHost.ts';
import { adminHandler } from './adminServer.ts';
import { type HttpHandler, type HttpListener, listenHttp, sendText } from './httpListener.ts';
import { fileDescriptorCounter, processMetrics } from './processMetrics.ts';

type Warn = (message: string) => void;

const PROMETHEUS_TEXT = 'text/plain; version=0.0.4; charset=utf-8';

/** Loads the AdminServer's key stores; null without HTTPS. Throws a `ConfigError` if one cannot be used. */
export function adminHandshake(settings: AdminSettings | null, warn: Warn): Handshake | null {
  const tls = settings?.tls ?? null;
  return tls && acceptHandshake(new TlsEndpoint(tls.endpoint, warn), tls.allowsPlaintext);
}

export interface AdminOptions extends HostFacts {
  readonly settings: AdminSettings;
  readonly handshake: Handshake | null;
  readonly dataDir: string;
}

/** Rejects if the port cannot be opened. */
export function startAdminServer(
  peer: MonitoredPeer,
  options: AdminOptions,
  warn: Warn,
): Promise<HttpListener> {
  const { settings, handshake, dataDir } = options;
  const snapshotFolder = join(dataDir, 'version-2');
  const commands = new AdminCommands(peer, adminHost(options, snapshotFolder), settings.snapshots);
  const handler = adminHandler(commands, { commandUrl: settings.commandUrl, snapshotFolder, warn });
  return listenHttp(settings, handshake, handler, warn);
}

/** Rejects if the port cannot be opened. */
export function startPrometheus(
  peer: MonitoredPeer,
  settings: PrometheusSettings,
  warn: Warn,
): Promise<HttpListener> {
  const fileDescriptors = fileDescriptorCounter();
  const handler: HttpHandler = ({ message, path, query }, response) => {
    if (path !== '/metrics') {
      sendText(response, 404, 'Not found. The metrics are at /metrics\n');
    } else if (message.method !== 'GET' && message.method !== 'HEAD') {
      sendText(response.setHeader('Allow', 'GET, HEAD'), 405, 'Use GET.\n');
    } else {
      const ofProcess = settings.exportsProcess ? processMetrics(fileDescriptors) : [];
      const names = query.getAll('name[]');
      const families = [...collectMetrics(peer), ...ofProcess].filter(
        ({ name }) => names.length === 0 || names.includes(name),
      );
      sendText(response, 200, formatMetrics(families), PROMETHEUS_TEXT);
    }
  };
  return listenHttp(settings, null, handler, warn);
}
