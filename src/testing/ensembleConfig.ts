/** Builds the membership and the server configurations of a test ensemble from its options. */

import { join } from 'node:path';
import { parseQuorumVerifier } from '../core/config/configText.ts';
import { makePeerConfig, MAX_SESSION_TIMEOUT_TICKS } from '../core/config/makePeerConfig.ts';
import type { PeerConfig } from '../core/config/peerConfig.ts';
import type { LearnerType } from '../core/config/quorumServer.ts';
import type { QuorumVerifier } from '../core/config/quorumVerifier.ts';
import {
  buildContainerChecks,
  PRODUCTION_LIKE,
  UNUSED_CONTAINER_REMOVAL,
} from '../core/config/testSettings.ts';
import { sid as sidOf } from '../core/wire/ids.ts';
import { readJaas } from '../platform/node/readJaas.ts';
import { countVoters, type EnsembleOptions } from './ensembleOptions.ts';
import type { PortReservations } from './portReservations.ts';

const HOST = '127.0.0.1';
/**
 * Short enough for fast elections and failover, and long enough that the leader survives a pause of
 * the whole process.
 */
const TICK_TIME_MS = 100;
const INIT_LIMIT_TICKS = 100;
const SYNC_LIMIT_TICKS = 50;
/** ZooKeeper grants up to 20 ticks, which is 40 s in its sample configuration. A shorter tick does not lower this limit. */
const MAX_SESSION_TIMEOUT_MS = 40_000;
/** A follower often connects a moment before its new leader is listening. */
const LEADER_RETRY_MS = 20;
/** Caps the election backoff, so that a quorum forms soon after `heal`. */
const MAX_NOTIFICATION_INTERVAL_MS = 400;

export async function allocateQuorumVerifier(
  options: EnsembleOptions,
  reservations: PortReservations,
): Promise<QuorumVerifier> {
  const { observers = 0, clientPort = 0 } = options;
  const servers = countVoters(options);
  const count = servers + observers;
  const clientPorts = Array.from({ length: count }, (_, index) =>
    clientPort === 0 ? 0 : clientPort + index,
  );
  const ports = await reservations.reserve(HOST, 3 * count, clientPorts);
  const lines = Array.from({ length: count }, (_, index) => {
    const role = index < servers ? 'participant' : 'observer';
    return serverLine(index + 1, role, [ports[index], ...ports.slice(count + 2 * index)]);
  });
  return parseQuorumVerifier(lines.join('\n'));
}

/** A voter's `server.N` line with free ports. */
export const allocateServerLine = async (
  server: number,
  reservations: PortReservations,
): Promise<string> => serverLine(server, 'participant', await reservations.reserve(HOST, 3));

const serverLine = (
  server: number,
  role: LearnerType,
  [client, quorum, election]: readonly (number | undefined)[],
): string => `server.${server}=${HOST}:${quorum}:${election}:${role};${HOST}:${client}`;

/** What keeps a test short and convenient, unless it asks for `productionLike`. */
const buildQuickSettings = ({ settings }: EnsembleOptions): Partial<PeerConfig> => ({
  tickTimeMs: TICK_TIME_MS,
  initLimit: INIT_LIMIT_TICKS,
  syncLimit: SYNC_LIMIT_TICKS,
  leaderConnectDelayDuringRetryMs: LEADER_RETRY_MS,
  // Waiting out initLimit takes longer than test runners allow for a whole test.
  stepDownEarly: true,
  fourLetterWordWhitelist: ['*'],
  maxNotificationIntervalMs: Math.max(
    MAX_NOTIFICATION_INTERVAL_MS,
    settings?.minNotificationIntervalMs ?? 0,
  ),
});

export function buildTestPeerConfig(
  options: EnsembleOptions,
  server: number,
  verifier: QuorumVerifier,
): PeerConfig {
  const { productionLike, tickTimeMs, dataDir, settings } = options;
  return makePeerConfig({
    ...(productionLike === true ? PRODUCTION_LIKE : buildQuickSettings(options)),
    ...(tickTimeMs !== undefined && { tickTimeMs }),
    maxSessionTimeoutMs: Math.max(
      MAX_SESSION_TIMEOUT_MS,
      MAX_SESSION_TIMEOUT_TICKS * (settings?.tickTimeMs ?? tickTimeMs ?? 0),
    ),
    // The kernel already has a killed server's writes; only a power cut could lose them.
    forceSync: false,
    ...buildContainerChecks(settings?.containerCheckIntervalMs),
    ...(dataDir === undefined && UNUSED_CONTAINER_REMOVAL),
    ...options.settings,
    ...readJaas(options.settings ?? {}),
    sid: sidOf(server),
    quorumVerifier: verifier,
    dataDir: folderOf(options, server) ?? 'memory',
  });
}

const folderOf = ({ dataDir }: EnsembleOptions, server: number): string | null =>
  dataDir === undefined ? null : join(dataDir, `server.${server}`);
