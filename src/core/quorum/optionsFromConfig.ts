/** Derives the request processing and database options from a server's configuration. */

import { optionalSchemes } from '../config/authConfig.ts';
import type { PeerConfig } from '../config/peerConfig.ts';
import { defaultServerOptions, type ServerOptions } from '../server/serverOptions.ts';
import type { ZKDatabaseOptions } from '../storage/zkDatabase.ts';
import type { Sid } from '../wire/ids.ts';

/** `sid` is 0 for a standalone server without a `myid`. */
export function buildServerOptions(config: PeerConfig, sid: Sid): ServerOptions {
  return {
    ...defaultServerOptions(sid, config.tickTimeMs),
    minSessionTimeoutMs: config.minSessionTimeoutMs,
    maxSessionTimeoutMs: config.maxSessionTimeoutMs,
    snapCount: config.snapCount,
    snapSizeLimitBytes: config.snapSizeLimitBytes,
    globalOutstandingLimit: config.globalOutstandingLimit,
    juteMaxBufferBytes: config.juteMaxBufferBytes,
    digestEnabled: config.digestEnabled,
    extendedTypesEnabled: config.extendedTypesEnabled,
    emulate353TTLNodes: config.emulate353TTLNodes,
    containerCheckIntervalMs: config.containerCheckIntervalMs,
    ttlCheckIntervalMs: config.ttlCheckIntervalMs,
    maxContainersPerMinute: config.maxContainersPerMinute,
    maxNeverUsedIntervalMs: config.maxNeverUsedIntervalMs,
    multiReadMaxOps: config.multiReadMaxOps,
    multiReadMaxResponseBytes: config.multiReadMaxResponseBytes,
    reconfigEnabled: config.reconfigEnabled,
    restrictedReconfig: config.restrictedReconfig,
    writePolicy: config.writePolicy,
    enforceQuota: config.enforceQuota,
    skipACL: config.skipACL,
    superDigest: config.superDigest,
    optionalSchemes: optionalSchemes(config),
    auth: config,
    x509SuperUser: config.x509SuperUser,
  };
}

export const buildDatabaseOptions = (config: PeerConfig): ZKDatabaseOptions => ({
  commitLogCount: config.commitLogCount,
  snapshotSizeFactor: config.snapshotSizeFactor,
  snapshotTrustEmpty: config.snapshotTrustEmpty,
  dbAutocreate: config.dbAutocreate,
  purgeIntervalHours: config.purgeIntervalHours,
  snapRetainCount: config.snapRetainCount,
  gzipSnapshots: config.gzipSnapshots,
  initialZxidCounter: config.initialZxidCounter,
  digestEnabled: config.digestEnabled,
  extendedTypesEnabled: config.extendedTypesEnabled,
  emulate353TTLNodes: config.emulate353TTLNodes,
  juteMaxBufferBytes: config.juteMaxBufferBytes,
});
