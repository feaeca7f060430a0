/**
 * Reads the `admin.*` and `metricsProvider.*` settings of `zoo.cfg`. They stay out of `PeerConfig`,
 * because only the host opens these ports.
 */

import { ConfigError } from './configError.ts';
import { ANY_IPV4_HOST } from './hostPort.ts';
import type { PropertyEntry } from './javaProperties.ts';
import {
  type Entries,
  normalize,
  readEndpoint,
  readFlag,
  type TlsEndpointSettings,
} from './tlsSettings.ts';
import { isSimilarKey, parseIntegerProperty } from './zooCfgKeys.ts';

export interface HttpSettings {
  readonly host: string;
  readonly port: number;
  /** How long a connection may take to send its request, or stall while it reads the response. */
  readonly idleTimeoutMs: number;
  readonly tls: {
    readonly endpoint: TlsEndpointSettings;
    readonly allowsPlaintext: boolean;
  } | null;
}

export interface AdminSettings extends HttpSettings {
  /** The path above the commands, without a trailing slash. */
  readonly commandUrl: string;
  readonly snapshots: {
    readonly isEnabled: boolean;
    /** The shortest time between two `snapshot` commands. */
    readonly intervalMs: number;
  };
}

export interface PrometheusSettings extends HttpSettings {
  /** `exportJvmInfo`: whether to add the `process_*` metrics. */
  readonly exportsProcess: boolean;
}

/** Null for a port that stays closed. */
export interface MonitoringSettings {
  readonly admin: AdminSettings | null;
  readonly prometheus: PrometheusSettings | null;
}

const PROMETHEUS_CLASS = 'org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider';
const DEFAULT_CLASS = 'org.apache.zookeeper.metrics.impl.DefaultMetricsProvider';
const DEFAULT_IDLE_TIMEOUT_MS = 30_000;
const PORT_MAX = 65_535;

/** The keys that can restrict a port, each with the value that does not. */
const RESTRICTIONS: readonly { key: string; port: keyof MonitoringSettings; open: string }[] = [
  { key: 'admin.enableServer', port: 'admin', open: 'true' },
  { key: 'admin.serverAddress', port: 'admin', open: ANY_IPV4_HOST },
  { key: 'admin.forceHttps', port: 'admin', open: 'false' },
  { key: 'admin.portUnification', port: 'admin', open: 'false' },
  { key: 'admin.needClientAuth', port: 'admin', open: 'false' },
  { key: 'admin.snapshot.enabled', port: 'admin', open: 'true' },
  { key: 'metricsProvider.httpHost', port: 'prometheus', open: ANY_IPV4_HOST },
];
const KEYS = [
  ...RESTRICTIONS.map(({ key }) => key),
  'admin.serverPort',
  'admin.idleTimeout',
  'admin.commandURL',
  'admin.rateLimiterIntervalInMS',
  'metricsProvider.className',
  'metricsProvider.httpPort',
  'metricsProvider.exportJvmInfo',
];

export const isMonitoringKey = (key: string): boolean => KEYS.includes(key);

/** @throws ConfigError for a setting that is invalid, or that asks for protection we do not implement */
export function readMonitoringSettings(cfg: Entries): MonitoringSettings {
  const settings = { admin: readAdmin(cfg), prometheus: readPrometheus(cfg) };
  for (const entry of cfg.all()) {
    const meant = intendedRestriction(settings, entry);
    if (meant !== undefined && meant !== entry.key) {
      throw new ConfigError(entry.line, `${entry.key} is not a known key; did you mean ${meant}?`);
    }
  }
  return settings;
}

/** The correct spelling of the entry's key, if the entry is meant to restrict a port that is open. */
export const intendedRestriction = (
  settings: MonitoringSettings,
  entry: PropertyEntry,
): string | undefined =>
  RESTRICTIONS.find(
    ({ key, port, open }) =>
      settings[port] !== null && isSimilarKey(key, entry.key) && entry.value.toLowerCase() !== open,
  )?.key;

function readAdmin(cfg: Entries): AdminSettings | null {
  if (!readFlag(cfg, 'admin.enableServer', false)) return null;
  // ZooKeeper reads this interval as microseconds, despite its name.
  const intervalMs = readInteger(cfg, 'admin.rateLimiterIntervalInMS', 300_000, 0) / 1000;
  return {
    host: readHost(cfg, 'admin.serverAddress'),
    port: readInteger(cfg, 'admin.serverPort', 8080, 0, PORT_MAX),
    // Jetty takes 0 as no timeout, which would let stalled connections stay forever.
    idleTimeoutMs: readInteger(cfg, 'admin.idleTimeout', 0, 0) || DEFAULT_IDLE_TIMEOUT_MS,
    tls: readAdminTls(cfg),
    commandUrl: readCommandUrl(cfg.get('admin.commandURL')),
    snapshots: { isEnabled: readFlag(cfg, 'admin.snapshot.enabled', true), intervalMs },
  };
}

function readCommandUrl(entry: PropertyEntry | null): string {
  if (entry === null) return '/commands';
  if (/^(\/[\w.~-]+)*\/?$/.test(entry.value)) return entry.value.replace(/\/$/, '');
  throw new ConfigError(
    entry.line,
    `${entry.key}=${entry.value}: expected a path such as /commands`,
  );
}

/** As in ZooKeeper, HTTPS uses the `ssl.quorum.*` stores. */
function readAdminTls(cfg: Entries): HttpSettings['tls'] {
  const forcesHttps = readFlag(cfg, 'admin.forceHttps', false);
  const needsClientAuth = readFlag(cfg, 'admin.needClientAuth', false);
  if (!forcesHttps && !readFlag(cfg, 'admin.portUnification', false)) {
    if (!needsClientAuth) return null;
    throw new ConfigError(
      cfg.get('admin.needClientAuth')?.line ?? null,
      'admin.needClientAuth=true protects nothing without HTTPS; add admin.forceHttps=true',
    );
  }
  const endpoint: TlsEndpointSettings = {
    ...readEndpoint(cfg, 'ssl.quorum.'),
    dialling: null,
    clientAuth: needsClientAuth ? 'need' : 'none',
    verifiesClientHost: false,
  };
  return { endpoint, allowsPlaintext: !forcesHttps };
}

function readPrometheus(cfg: Entries): PrometheusSettings | null {
  const provider = cfg.get('metricsProvider.className');
  if (provider === null || provider.value === DEFAULT_CLASS) return null;
  if (provider.value !== PROMETHEUS_CLASS) {
    const message = `${provider.key} has no effect: Java classes cannot be loaded, and the only built-in provider is ${PROMETHEUS_CLASS}`;
    cfg.warn(provider.line, provider.key, message);
    return null;
  }
  const secure = cfg
    .all()
    .find(({ key }) => /^metricsprovider\.(ssl\.|httpsport)/.test(normalize(key)));
  if (secure !== undefined) {
    throw new ConfigError(
      secure.line,
      `${secure.key}: the Prometheus endpoint does not support HTTPS; remove the setting, set metricsProvider.httpHost=127.0.0.1 and put a TLS proxy in front of it`,
    );
  }
  return {
    host: readHost(cfg, 'metricsProvider.httpHost'),
    port: readInteger(cfg, 'metricsProvider.httpPort', 7000, 0, PORT_MAX),
    idleTimeoutMs: DEFAULT_IDLE_TIMEOUT_MS,
    tls: null,
    exportsProcess: readFlag(cfg, 'metricsProvider.exportJvmInfo', true),
  };
}

const readHost = (cfg: Entries, key: string): string =>
  cfg.get(key)?.value.replace(/^\[(.*)\]$/, '$1') || ANY_IPV4_HOST;

function readInteger(
  cfg: Entries,
  key: string,
  defaultValue: number,
  min: number,
  max?: number,
): number {
  const entry = cfg.get(key);
  return entry === null ? defaultValue : parseIntegerProperty(entry, min, max);
}
