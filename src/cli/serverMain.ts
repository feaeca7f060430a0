/**
 * `tabkeeper server <zoo.cfg>`: runs one server of a real ensemble in a Node process, as `QuorumPeerMain` does in a
 * JVM. It reads the configuration, creates the Node ports and passes both to the core. Uses ZooKeeper's exit codes.
 */

import { existsSync } from 'node:fs';
import { arch, hostname, release, type } from 'node:os';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { errorMessage } from '../core/base/errors.ts';
import { ConfigError, type ConfigWarning, NotAMemberError } from '../core/config/configError.ts';
import { isDistributed } from '../core/config/makePeerConfig.ts';
import type { PeerConfig } from '../core/config/peerConfig.ts';
import type { Oracle } from '../core/config/quorumOracleMaj.ts';
import type { StopCause } from '../core/ports/probe.ts';
import type { Disk } from '../core/ports/disk.ts';
import { startPeer } from '../core/quorum/quorumPeerMain.ts';
import type { MonitoredPeer } from '../core/quorum/runningPeer.ts';
import { StandalonePeer } from '../core/quorum/standalonePeer.ts';
import { RELEASE } from '../core/quorum/startMember.ts';
import { CONFIG_FILE, type ConfigStore } from '../core/storage/configStore.ts';
import { useNativeCrc32 } from '../core/tree/crc32.ts';
import { sid } from '../core/wire/ids.ts';
import { DirectoryInUseError, lockUntilExit } from '../platform/node/directoryLock.ts';
import { DynamicConfigFiles } from '../platform/node/dynamicConfigFiles.ts';
import { isDiskFull } from '../platform/node/errorCode.ts';
import { FileDisk } from '../platform/node/fileDisk.ts';
import { adviseOnSpace } from '../platform/node/keptSurvey.ts';
import { DanglingLinkError } from '../platform/node/symbolicLinks.ts';
import { nodeClock, nodeRandom } from '../platform/node/nodeClock.ts';
import { OracleFile } from '../platform/node/oracleFile.ts';
import { checkMisplacedSnapshots, checkSwappedDirectories } from './misplacedSnapshots.ts';
import type { HttpListener } from './monitoring/httpListener.ts';
import { adminHandshake, startAdminServer, startPrometheus } from './monitoring/monitoringPorts.ts';
import { fileDescriptorCounter } from './monitoring/processMetrics.ts';
import {
  readConfig,
  type ServerConfig,
  type StandaloneArguments,
  standaloneConfig,
} from './serverConfig.ts';
import { log, LogProbe, logStart } from './serverLog.ts';
import { TcpNetwork } from '../platform/node/tcpNetwork.ts';
import type { Handshake } from '../platform/node/tls/handshakeConnection.ts';
import { serverSecurity } from '../platform/node/tls/serverSecurity.ts';
import { explainListenError } from '../platform/node/listenError.ts';

/** ZooKeeper's `ExitCode` values. The mapping from errors to codes was observed on a real ZooKeeper server. */
const EXIT = {
  unexpected: 1,
  invalidInvocation: 2,
  dataDirectory: 3,
  adminServer: 4,
  electionPort: 14,
};

const EXIT_CODE_BY_CAUSE: Readonly<Record<StopCause, number>> = {
  told: 0,
  configuration: EXIT.unexpected,
  disk: EXIT.unexpected,
  clientPort: EXIT.unexpected,
  electionPort: EXIT.electionPort,
};

/** Runs until the server stops, then exits. If the server cannot start, this only sets the exit code. */
export function runServer(configFile: string): Promise<void> {
  return run(configFile, () => readConfig(configFile, process.env));
}

/** Like {@link runServer}, without a `zoo.cfg`. */
export function runStandalone(args: StandaloneArguments): Promise<void> {
  return run('configuration', () => standaloneConfig(args, process.env));
}

/** `source` names the configuration in messages. */
async function run(source: string, read: () => ServerConfig): Promise<void> {
  useNativeCrc32(crc32);
  const parsed = tryConfig(source, read);
  if (parsed === null) return;
  for (const warning of parsed.warnings) log('WARN', warningText(source, warning));
  const security = tryConfig(source, () => ({
    network: serverSecurity(parsed.tls, warn),
    admin: adminHandshake(parsed.monitoring.admin, warn),
  }));
  if (security === null) return;
  logStart(isDistributed(parsed.config) ? parsed.config : { ...parsed.config, sid: null });
  if (parsed.config.clientAddress === null && parsed.config.secureClientAddress === null) {
    warn('No client port is open; set clientPort or secureClientPort');
  }
  for (const file of parsed.environmentFiles) log('INFO', `Read the variables in ${file}`);
  const misplaced = checkMisplacedSnapshots(parsed.config);
  if (misplaced?.isFatal === true) return void failStartup(EXIT.dataDirectory, misplaced.message);
  if (misplaced !== null) warn(misplaced.message);
  const network = new TcpNetwork(security.network, parsed.config);
  const config = await tryClientPort(parsed.config, network);
  const disk = config === null ? null : await tryDisk(config);
  if (config === null || disk === null) return;
  const world = {
    clock: nodeClock,
    network,
    disk,
    random: nodeRandom,
    probe: new LogProbe(config.sid ?? sid(0), (cause) => process.exit(EXIT_CODE_BY_CAUSE[cause])),
  };
  const peer = startPeer(config, world, {
    environment: environment(),
    fileDescriptors: fileDescriptorCounter(),
    ...oracleOf(config),
    ...configStoreOf(config, source),
  });
  const stop = (): void => peer.stop(() => {});
  process.once('SIGTERM', stop);
  process.once('SIGINT', stop);
  await startMonitoring(peer, { ...parsed, config }, security.admin);
}

/** Without a store, reconfigurations are saved in the data directory. */
function configStoreOf(
  config: PeerConfig,
  configFile: string,
): { readonly configStore?: ConfigStore } {
  const { reconfigEnabled, sid: own, quorumVerifier, dataDir } = config;
  if (!reconfigEnabled || own === null || quorumVerifier === null) return {};
  // Once a configuration is in the data directory, zoo.cfg is out of date for good.
  if (existsSync(join(dataDir, 'version-2', CONFIG_FILE))) return {};
  const configStore = new DynamicConfigFiles(configFile, own, quorumVerifier);
  if (configStore.isWritable) return { configStore };
  log('WARN', `${configFile} cannot be replaced, so reconfigurations are saved in ${dataDir}`);
  return {};
}

/** As in ZooKeeper, a member of an ensemble carries on without its AdminServer. Any other failure is fatal. */
async function startMonitoring(
  peer: MonitoredPeer,
  { config, monitoring: { admin, prometheus }, text, properties }: ServerConfig,
  handshake: Handshake | null,
): Promise<void> {
  if (prometheus !== null) {
    const started = startPrometheus(peer, prometheus, warn);
    await reportPort('Prometheus endpoint', 'metricsProvider.httpPort', started, EXIT.unexpected);
  }
  if (admin === null) return;
  const host = {
    environment: [['zookeeper.version', RELEASE] as const, ...environment()],
    properties,
    configText: text ?? null,
  };
  const options = { ...host, settings: admin, handshake, dataDir: config.dataDir };
  const exitCode = peer instanceof StandalonePeer ? EXIT.adminServer : null;
  await reportPort(
    'AdminServer',
    'admin.serverPort',
    startAdminServer(peer, options, warn),
    exitCode,
  );
}

/** If the port cannot be opened, exits with `exitCode`, or only warns if that is null. */
async function reportPort(
  name: string,
  portKey: string,
  started: Promise<HttpListener>,
  exitCode: number | null,
): Promise<void> {
  try {
    log('INFO', `The ${name} listens on ${(await started).address}`);
  } catch (error) {
    if (!isSystemError(error)) throw error;
    const problem = `the ${name} cannot listen: ${explainListenError(error)}; check its address and ${portKey}`;
    if (exitCode === null) return warn(`Continuing, but ${problem}`);
    log('ERROR', `Cannot start: ${problem}`);
    process.exit(exitCode);
  }
}

const warn = (message: string): void => log('WARN', message);

function oracleOf({ oraclePath }: PeerConfig): { readonly oracle?: Oracle } {
  if (oraclePath === null) return {};
  return { oracle: new OracleFile(oraclePath, warn) };
}

function tryConfig<T>(source: string, read: () => T): T | null {
  try {
    return read();
  } catch (error) {
    if (error instanceof NotAMemberError) {
      return failStartup(EXIT.unexpected, `Invalid configuration: ${source}: ${error.message}`);
    }
    if (error instanceof ConfigError || isSystemError(error)) {
      return failStartup(
        EXIT.invalidInvocation,
        `Invalid configuration: ${source}: ${error.message}`,
      );
    }
    throw error;
  }
}

/**
 * Binds the client port before anything reads the data directory, as ZooKeeper does. A second instance of a server
 * fails here, before it can truncate the log that the first one is writing. Returns the configuration with the port that
 * the system chose for `clientPort=0`.
 */
async function tryClientPort(config: PeerConfig, network: TcpNetwork): Promise<PeerConfig | null> {
  try {
    const clientAddress =
      config.clientAddress === null ? null : await network.reserve(config.clientAddress);
    if (clientAddress !== config.clientAddress) log('INFO', `binding to port ${clientAddress}`);
    if (config.secureClientAddress !== null) await network.reserve(config.secureClientAddress);
    return { ...config, clientAddress };
  } catch (error) {
    const reason = errorMessage(error);
    return failStartup(
      EXIT_CODE_BY_CAUSE.clientPort,
      `Cannot start: clients cannot connect: ${reason}`,
    );
  }
}

async function tryDisk(config: PeerConfig): Promise<Disk | null> {
  const folders = [...new Set([config.dataDir, config.dataLogDir])];
  try {
    await lockUntilExit(folders, (reason) => {
      log('ERROR', reason);
      process.exit(EXIT.dataDirectory);
    });
    const swapped = checkSwappedDirectories(config);
    if (swapped !== null) return failStartup(EXIT.dataDirectory, `Cannot start: ${swapped}`);
    return new FileDisk({
      ...config,
      warn,
      // `diagnose` learns from this line how far the data went.
      logCreated: (name) => log('INFO', `Creating new log file: ${name}`, 'FileTxnLog'),
    });
  } catch (error) {
    if (error instanceof DirectoryInUseError) {
      return failStartup(
        EXIT.dataDirectory,
        `Cannot start: another server uses ${error.folder} (${error.owner}); stop that one, or give each server a dataDir of its own`,
      );
    }
    if (error instanceof DanglingLinkError)
      return failStartup(EXIT.dataDirectory, `Cannot start: ${error.message}`);
    if (!isSystemError(error)) throw error;
    if (isDiskFull(error)) {
      const problem = `Storage error (full): ${error.message}. ${adviseOnSpace(folders)}`;
      return failStartup(EXIT.dataDirectory, problem);
    }
    return failStartup(
      EXIT.dataDirectory,
      `Cannot start: the data directory (${folders.join(', ')}) cannot be used: ${error.message}; make it writable, or set dataDir to one that is`,
    );
  }
}

function failStartup(exitCode: number, problem: string): null {
  log('ERROR', problem);
  process.exitCode = exitCode;
  return null;
}

const isSystemError = (error: unknown): error is Error => error instanceof Error && 'code' in error;

const warningText = (source: string, { line, message }: ConfigWarning): string =>
  `${source}${line === null ? '' : `, line ${line}`}: ${message}`;

/** Returns the host properties that the `envi` command reports. */
const environment = (): readonly (readonly [string, string])[] => [
  ['host.name', hostname()],
  ['node.version', process.version],
  ['os.name', type()],
  ['os.arch', arch()],
  ['os.version', release()],
  ['user.dir', process.cwd()],
];
