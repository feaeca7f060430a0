/**
 * The options of a test ensemble, their validation, and the server configurations built from them.
 */

import { join } from 'node:path';
import {
  ArgumentError,
  checkOneOf,
  checkOptionNames,
  checkWholeNumber,
  listOptions,
} from '../client/optionChecks.ts';
import { intendedAuthKey } from '../core/config/authKeys.ts';
import { parseQuorumVerifier } from '../core/config/configText.ts';
import { makePeerConfig, withDefaults } from '../core/config/makePeerConfig.ts';
import type { PeerConfig } from '../core/config/peerConfig.ts';
import type { LearnerType } from '../core/config/quorumServer.ts';
import type { QuorumVerifier } from '../core/config/quorumVerifier.ts';
import {
  buildContainerChecks,
  PRODUCTION_LIKE,
  UNUSED_CONTAINER_REMOVAL,
} from '../core/config/testSettings.ts';
import { intendedTlsKey } from '../core/config/tlsSettings.ts';
import type { RunningTest } from './runningTest.ts';
import type { ProbeTopic, ServerRecord } from '../core/ports/probe.ts';
import { sid as sidOf } from '../core/wire/ids.ts';
import { readJaas } from '../platform/node/readJaas.ts';
import type { PortReservations } from './portReservations.ts';
import { checkTopics } from './shared/arguments.ts';

const HOST = '127.0.0.1';
/**
 * Short enough for fast elections and failover, and long enough that the leader survives a pause of
 * the whole process.
 */
const TICK_TIME_MS = 100;
const INIT_LIMIT_TICKS = 100;
const SYNC_LIMIT_TICKS = 50;
/** What ZooKeeper grants with the tick of its sample configuration. */
const MAX_SESSION_TIMEOUT_MS = 40_000;
/** A follower often connects a moment before its new leader is listening. */
const LEADER_RETRY_MS = 20;
/** Caps the election backoff, so that a quorum forms soon after `heal`. */
const MAX_NOTIFICATION_INTERVAL_MS = 400;
const MAX_SERVERS_COUNT = 99;
const LAST_PORT = 65_535;

/**
 * Server settings, by their names in the code (`tickTimeMs`, `snapCount`) rather than in `zoo.cfg`.
 */
export type ServerSettings = Omit<
  Partial<PeerConfig>,
  | 'sid'
  | 'quorumVerifier'
  | 'learnerType'
  | 'dataDir'
  | 'dataLogDir'
  | 'clientAddress'
  | 'ttlCheckIntervalMs'
  | 'maxLearnerLagMs'
>;

export interface EnsembleOptions {
  /** Number of voters (default 1, and 3 with `productionLike`). Servers are numbered 1, 2, ... */
  readonly servers?: number;
  /** Number of additional observers (default 0). They need at least two voters. */
  readonly observers?: number;
  /** The client port of server 1; the other servers count up from it (default 0: any free ports). */
  readonly clientPort?: number;
  /** The parent folder for the servers' data. Each server uses `server.<number>` in it (default: in memory). */
  readonly dataDir?: string;
  /**
   * Makes the ensemble like a production one (default false): the timing of ZooKeeper's sample configuration, its full
   * election, no four-letter word but `srvr`, and followers that lag a little. `tickTimeMs` and `settings` override it.
   */
  readonly productionLike?: boolean;
  /** The tick length (default 100 ms). The minimum session timeout is two ticks. */
  readonly tickTimeMs?: number;
  /** Any other server settings. */
  readonly settings?: ServerSettings;
  /** Timeout of `start` and of the methods that wait (default 30,000). */
  readonly timeoutMs?: number;
  /** Receives the events of the topics in `topics`, and always those of `peer`. */
  readonly onEvent?: (record: ServerRecord) => void;
  /** Topics to add to those of `onEvent` and `events()`, such as `packet` and `txn`. */
  readonly topics?: readonly ProbeTopic[];
  /**
   * The test context of Vitest or `node:test`. If the test fails or times out, its report and its recording are saved in
   * `tabkeeper-films`. An error in a watcher or listener of the ensemble's clients fails that test.
   */
  readonly test?: RunningTest;
  /** Include the first bytes of znode data in recordings, and short values in reports (default false). */
  readonly filmData?: boolean;
}

/** Refuses an unknown name, such as `zoo.cfg`'s `tickTime`. */
function checkSettings(settings: ServerSettings): void {
  const known = Object.keys(withDefaults({ sid: null, quorumVerifier: null, dataDir: '' }));
  const given = Object.entries<unknown>(settings).flatMap(([name, value]) => (value ? [name] : []));
  const tls = given.find(
    (name) => name === 'secureClientAddress' || intendedTlsKey(name) !== undefined,
  );
  if (tls !== undefined) {
    throw new ArgumentError(`${tls} is set, but a test ensemble has no TLS; use tabkeeper server`);
  }
  const auth = given.find((name) => !known.includes(name) && intendedAuthKey(name) !== undefined);
  if (auth !== undefined) {
    throw new ArgumentError(
      `settings has no option "${auth}"; see "In tests" in docs/authentication.md`,
    );
  }
  checkOptionNames('settings', settings, known);
}

/** A standalone server has no election, no follower and no epoch in its zxids. */
const countVoters = ({ servers, productionLike }: EnsembleOptions): number =>
  servers === undefined ? (productionLike === true ? 3 : 1) : servers;

export function checkOptions(options: EnsembleOptions): void {
  checkOptionNames(
    'Ensemble.start',
    options,
    listOptions<EnsembleOptions>({
      servers: true,
      observers: true,
      clientPort: true,
      dataDir: true,
      productionLike: true,
      tickTimeMs: true,
      settings: true,
      timeoutMs: true,
      onEvent: true,
      topics: true,
      test: true,
      filmData: true,
    }),
  );
  const { observers = 0, clientPort = 0, settings = {}, topics = [] } = options;
  const servers = countVoters(options);
  checkOneOf('productionLike', [true, false], options.productionLike ?? false);
  checkSettings(settings);
  checkTopics(topics);
  checkWholeNumber('servers', servers, 1, MAX_SERVERS_COUNT);
  checkWholeNumber('observers', observers, 0, MAX_SERVERS_COUNT);
  if (observers > 0 && servers < 2 && settings.reconfigEnabled !== true) {
    throw new ArgumentError('observers need an ensemble to observe: ask for servers: 2 or more');
  }
  checkWholeNumber('clientPort', clientPort, 0, LAST_PORT + 1 - servers - observers);
}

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
    maxSessionTimeoutMs: MAX_SESSION_TIMEOUT_MS,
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
