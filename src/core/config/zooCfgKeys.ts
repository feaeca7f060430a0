/**
 * The supported `zoo.cfg` keys: the syntax and range of each value, and the `PeerConfig` field it
 * sets. Also lists the ZooKeeper keys that are accepted but ignored.
 */

import { ConfigError } from './configError.ts';
import type { PropertyEntry } from './javaProperties.ts';
import type { PeerConfig } from './peerConfig.ts';

type Read = (entry: PropertyEntry) => Partial<PeerConfig>;

const INT_MAX = 2 ** 31 - 1;
const INT_MIN = -(2 ** 31);
const PORT_MAX = 65_535;
const KIB = 1024;
/** Minimum values. Like ZooKeeper, we raise a smaller value to the minimum and warn. */
export const MIN_SNAP_RETAIN_COUNT = 3;
export const MIN_COMMIT_LOG_COUNT = 500;
export const MIN_SNAP_COUNT = 2;
/** The counter in a zxid is 32 bits wide. */
const COUNTER_MAX = 0xffffffffn;

/**
 * Keys that only `zoo.cfg` can set. ZooKeeper reads all others as Java system properties too, so
 * the environment can set them.
 */
export const FILE_ONLY_KEYS: ReadonlySet<string> = new Set([
  'dataDir',
  'dataLogDir',
  'clientPort',
  'clientPortAddress',
  'maxClientCnxns',
  'tickTime',
  'initLimit',
  'syncLimit',
  'connectToLearnerMasterLimit',
  'minSessionTimeout',
  'maxSessionTimeout',
  'electionAlg',
  'peerType',
  'dynamicConfigFile',
  'standaloneEnabled',
  'reconfigEnabled',
  'quorumListenOnAllIPs',
  'syncEnabled',
  'localSessionsEnabled',
  'autopurge.snapRetainCount',
  'autopurge.purgeInterval',
  'oraclePath',
]);

/**
 * Keys that set one field. `clientPort`, `clientPortAddress`, `peerType`, `dynamicConfigFile` and
 * the members are parsed elsewhere.
 */
export const VALUE_KEYS: ReadonlyMap<string, Read> = new Map<string, Read>([
  ['dataDir', (e) => ({ dataDir: text(e) })],
  ['dataLogDir', (e) => ({ dataLogDir: text(e) })],
  ['maxClientCnxns', (e) => ({ maxClientCnxns: parseIntegerProperty(e, INT_MIN) })],
  ['tickTime', (e) => ({ tickTimeMs: parseIntegerProperty(e, 1) })],
  ['initLimit', (e) => ({ initLimit: parseIntegerProperty(e, 1) })],
  ['syncLimit', (e) => ({ syncLimit: parseIntegerProperty(e, 1) })],
  ['connectToLearnerMasterLimit', (e) => ({ connectToLearnerMasterLimit: atLeast0(e) })],
  ['minSessionTimeout', (e) => orDefault(e, (ms) => ({ minSessionTimeoutMs: ms }))],
  ['maxSessionTimeout', (e) => orDefault(e, (ms) => ({ maxSessionTimeoutMs: ms }))],
  ['standaloneEnabled', (e) => ({ standaloneEnabled: boolean(e) })],
  ['oraclePath', (e) => ({ oraclePath: text(e) })],
  ['reconfigEnabled', (e) => ({ reconfigEnabled: boolean(e) })],
  ['quorumListenOnAllIPs', (e) => ({ quorumListenOnAllIPs: boolean(e) })],
  ['multiAddress.enabled', (e) => ({ multiAddressEnabled: boolean(e) })],
  ['syncEnabled', (e) => ({ syncEnabled: boolean(e) })],
  ['observerMasterPort', (e) => ({ observerMasterPort: portOrNone(e) })],
  ['observer.reconnectDelayMs', (e) => ({ observerReconnectDelayMs: atLeast0(e) })],
  ['autopurge.snapRetainCount', (e) => ({ snapRetainCount: parseIntegerProperty(e, INT_MIN) })],
  ['autopurge.purgeInterval', (e) => ({ purgeIntervalHours: intervalHours(e) })],
  ['snapCount', (e) => ({ snapCount: parseIntegerProperty(e, INT_MIN) })],
  ['snapSizeLimitInKb', (e) => ({ snapSizeLimitBytes: parseIntegerProperty(e, -1) * KIB })],
  ['preAllocSize', (e) => ({ preAllocSizeBytes: parseIntegerProperty(e, 1) * KIB })],
  ['commitLogCount', (e) => ({ commitLogCount: parseIntegerProperty(e, INT_MIN) })],
  ['snapshotSizeFactor', (e) => ({ snapshotSizeFactor: fraction(e) })],
  ['forceSync', (e) => ({ forceSync: yesOrNo(e) })],
  ['snapshot.trust.empty', (e) => ({ snapshotTrustEmpty: boolean(e) })],
  ['snapshot.compression.method', (e) => ({ gzipSnapshots: e.value.toLowerCase() === 'gz' })],
  ['db.autocreate', (e) => ({ dbAutocreate: boolean(e) })],
  ['digest.enabled', (e) => ({ digestEnabled: boolean(e) })],
  // Any other value means false, as in Java, because earlier versions accepted any.
  ['tcpKeepAlive', (e) => ({ tcpKeepAlive: e.value.toLowerCase() === 'true' })],
  ['cnxTimeout', (e) => ({ cnxTimeoutMs: parseIntegerProperty(e, 1) })],
  ['quorumCnxnTimeoutMs', (e) => orDefault(e, (ms) => ({ quorumCnxnTimeoutMs: ms }))],
  ['electionPortBindRetry', (e) => unlessNegative(e, (n) => ({ electionPortBindRetryCount: n }))],
  [
    'fastleader.minNotificationInterval',
    (e) => ({ minNotificationIntervalMs: parseIntegerProperty(e, 1) }),
  ],
  [
    'fastleader.maxNotificationInterval',
    (e) => ({ maxNotificationIntervalMs: parseIntegerProperty(e, 1) }),
  ],
  ['tabkeeper.finalizeEarly', (e) => ({ finalizeEarly: boolean(e) })],
  ['observer.election.DelayMs', (e) => ({ observerElectionDelayMs: atLeast0(e) })],
  [
    'leaderConnectDelayDuringRetryMs',
    (e) => ({ leaderConnectDelayDuringRetryMs: parseIntegerProperty(e, 0) }),
  ],
  ['leaderServes', (e) => ({ leaderServes: yesOrNo(e) })],
  [
    'leader.maxTimeToWaitForEpoch',
    (e) => ({ maxTimeToWaitForEpochMs: parseIntegerProperty(e, -1) }),
  ],
  [
    'leader.maxConcurrentSnapSyncs',
    (e) => ({ maxConcurrentSnapSyncs: parseIntegerProperty(e, 1) }),
  ],
  [
    'leader.maxConcurrentDiffSyncs',
    (e) => ({ maxConcurrentDiffSyncs: parseIntegerProperty(e, 1) }),
  ],
  ['forceSnapshotSync', (e) => ({ forceSnapshotSync: boolean(e) })],
  ['testingonly.initialZxid', (e) => ({ initialZxidCounter: counter(e) })],
  ['readonlymode.enabled', (e) => ({ readOnlyModeEnabled: boolean(e) })],
  ['localSessionsEnabled', (e) => ({ localSessionsEnabled: boolean(e) })],
  ['globalOutstandingLimit', (e) => ({ globalOutstandingLimit: parseIntegerProperty(e, 1) })],
  ['skipACL', (e) => ({ skipACL: yesOrNo(e) })],
  ['enforceQuota', (e) => ({ enforceQuota: boolean(e) })],
  ['extendedTypesEnabled', (e) => ({ extendedTypesEnabled: boolean(e) })],
  ['emulate353TTLNodes', (e) => ({ emulate353TTLNodes: boolean(e) })],
  ['znode.container.maxPerMinute', (e) => ({ maxContainersPerMinute: parseIntegerProperty(e, 1) })],
  ['znode.container.maxNeverUsedIntervalMs', (e) => ({ maxNeverUsedIntervalMs: longMs(e) })],
  ['multiRead.maxOps', (e) => ({ multiReadMaxOps: atLeast0(e) })],
  ['multiRead.maxResponseBytes', (e) => ({ multiReadMaxResponseBytes: longBytes(e) })],
  [
    'znode.container.checkIntervalMs',
    (e) => ({ containerCheckIntervalMs: parseIntegerProperty(e, 1) }),
  ],
  ['DigestAuthenticationProvider.superDigest', (e) => ({ superDigest: superDigest(e) })],
  ['jute.maxbuffer', (e) => ({ juteMaxBufferBytes: parseIntegerProperty(e, 1) })],
  ['4lw.commands.whitelist', (e) => ({ fourLetterWordWhitelist: words(e) })],
]);

const JVM_ONLY = 'it only tunes the threads or memory of the Java server';
const GROUP_COMMIT = 'all pending writes are flushed as soon as the previous flush completes';
const JAVA_CLIENT = 'it configures the Java client';
const UNSUPPORTED = 'this server does not support that feature';

/**
 * ZooKeeper keys that are ignored, each with the reason. An entry that ends in a dot or an
 * underscore is a prefix.
 */
export const KEYS_WITHOUT_EFFECT: ReadonlyMap<string, string> = new Map([
  ['clientPortListenBacklog', JVM_ONLY],
  ['quorum.cnxn.threads.size', JVM_ONLY],
  ['jvm.pause.', JVM_ONLY],
  ['commitProcessor.', JVM_ONLY],
  ['nio.', JVM_ONLY],
  ['serverCnxnFactory', JVM_ONLY],
  ['flushDelay', GROUP_COMMIT],
  ['maxBatchSize', GROUP_COMMIT],
  ['maxWriteQueuePollTime', GROUP_COMMIT],
  ['txnLogSizeLimitInKb', 'the log rolls over only when a snapshot is taken'],
  ['fsync.warningthresholdms', 'the threshold is always one second'],
  ['closeSessionTxn.enabled', 'closeSession transactions always list their ephemeral nodes'],
  [
    'observerMaster.sizeLimit',
    'a follower applies commits immediately, so it does not buffer packets',
  ],
  ['metricsProvider.', UNSUPPORTED],
  ['admin.', UNSUPPORTED],
  ['multiAddress.reachabilityCheckEnabled', 'addresses are tried in order'],
  ['multiAddress.reachabilityCheckTimeoutMs', 'addresses are tried in order'],
  ['localSessionsUpgradingEnabled', 'sessions are global from the start, except in read-only mode'],
  ['datadir.autocreate', 'a missing data directory is always created'],
  ['maxCnxns', UNSUPPORTED],
  ['netty.', JVM_ONLY],
  ['intBufferStartingSizeBytes', JVM_ONLY],
  ['learner.asyncSending', JVM_ONLY],
  ['learner.closeSocketAsync', JVM_ONLY],
  ['leader.closeSocketAsync', JVM_ONLY],
  ['follower.skipLearnerRequestToNextProcessor', JVM_ONLY],
  ['forward_learner_requests_to_commit_processor_disabled', JVM_ONLY],
  ['watchManagerName', JVM_ONLY],
  ['watcherCleanIntervalInSeconds', JVM_ONLY],
  ['watcherCleanThreadsNum', JVM_ONLY],
  ['watcherCleanThreshold', JVM_ONLY],
  ['maxInProcessingDeadWatchers', JVM_ONLY],
  ['bitHashCacheSize', JVM_ONLY],
  ['maxResponseCacheSize', JVM_ONLY],
  ['maxGetChildrenResponseCacheSize', JVM_ONLY],
  ['connection_throttle_', UNSUPPORTED],
  ['request_throttle_', UNSUPPORTED],
  ['request_throttler.', UNSUPPORTED],
  ['request_stale_', UNSUPPORTED],
  ['throttled_op_wait_time', UNSUPPORTED],
  ['largeRequestMaxBytes', UNSUPPORTED],
  ['largeRequestThreshold', UNSUPPORTED],
  ['enableEagerACLCheck', UNSUPPORTED],
  [
    'serializeLastProcessedZxid.enabled',
    'snapshots are read with or without the last zxid, and written without it',
  ],
  ['audit.', UNSUPPORTED],
  ['requireClientAuthScheme', 'ZooKeeper ignores it too'],
  ['sasl.', JAVA_CLIENT],
  ['shuffleDnsResponse', JAVA_CLIENT],
  ['hostProvider.', JAVA_CLIENT],
  ['log.', 'the log goes to standard output'],
  ['root.logger', 'the log goes to standard output'],
  ['jmx.', 'there is no JMX'],
  ['controllerPort', UNSUPPORTED],
  ['messageTracker.', UNSUPPORTED],
  ['pathStats.', UNSUPPORTED],
  ['leader.ackLoggingFrequency', UNSUPPORTED],
  ['observer.syncEnabled', 'use syncEnabled instead'],
]);

const fail = (entry: PropertyEntry, what: string): never => {
  const where = entry.line === null ? ' (from the environment)' : '';
  throw new ConfigError(entry.line, `${entry.key}=${entry.value}${where}: ${what}`);
};

function text(entry: PropertyEntry): string {
  return entry.value === '' ? fail(entry, 'the value is missing') : entry.value;
}

/** Parses an integer from `min` to `max`, which defaults to Java's `Integer.MAX_VALUE`. */
export function parseIntegerProperty(entry: PropertyEntry, min: number, max = INT_MAX): number {
  const value = /^[+-]?\d{1,10}$/.test(entry.value) ? Number(entry.value) : Number.NaN;
  if (value >= min && value <= max) return value;
  return fail(entry, `expected an integer from ${min} to ${max}`);
}

/** -1 selects the default, as in ZooKeeper. */
function orDefault(entry: PropertyEntry, set: (ms: number) => Partial<PeerConfig>) {
  return entry.value === '-1' ? {} : set(parseIntegerProperty(entry, 0));
}

/** A negative number means 0, as in ZooKeeper. */
const atLeast0 = (entry: PropertyEntry): number =>
  Math.max(0, parseIntegerProperty(entry, INT_MIN));

/** A negative number selects the default, as in ZooKeeper. */
function unlessNegative(entry: PropertyEntry, set: (value: number) => Partial<PeerConfig>) {
  const value = parseIntegerProperty(entry, INT_MIN);
  return value < 0 ? {} : set(value);
}

/** A port, or 0 for none. Any number below 1 means none, as in ZooKeeper. */
const portOrNone = (entry: PropertyEntry): number =>
  Math.max(0, parseIntegerProperty(entry, -INT_MAX, PORT_MAX));

function boolean(entry: PropertyEntry): boolean {
  const value = entry.value.toLowerCase();
  return value === 'true' || (value !== 'false' && fail(entry, 'expected true or false'));
}

/**
 * For the three keys that ZooKeeper compares with `yes` or `no`. There, `false` would enable some
 * and disable others, so it is rejected.
 */
function yesOrNo(entry: PropertyEntry): boolean {
  return entry.value === 'yes' || (entry.value !== 'no' && fail(entry, 'expected yes or no'));
}

function fraction(entry: PropertyEntry): number {
  if (/^-?\d{1,9}(\.\d{1,9})?$/.test(entry.value)) return Number(entry.value);
  return fail(entry, 'expected a decimal number such as 0.33');
}

const HOUR_MS = 3_600_000;
const UNIT_MS: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: HOUR_MS,
  d: 24 * HOUR_MS,
};

/** A number of hours, or a number with a unit. A negative one means 0, as in ZooKeeper. */
function intervalHours(entry: PropertyEntry): number {
  const [, count, unit = 'h'] = /^([+-]?\d{1,10})([a-z]+)?$/.exec(entry.value.toLowerCase()) ?? [];
  const hours = (Number(count) * (UNIT_MS[unit] ?? Number.NaN)) / HOUR_MS;
  if (!Number.isNaN(hours)) return Math.max(0, hours);
  return fail(entry, 'expected a whole number of hours, or of ms, s, m, h or d, as in 30m');
}

/** A duration that Java reads as a `long`. */
function longMs(entry: PropertyEntry): number {
  if (/^\d{1,19}$/.test(entry.value)) return Number(entry.value);
  return fail(entry, 'expected a whole number of milliseconds');
}

/** A size that Java reads as a `long`. A negative one means 0. */
function longBytes(entry: PropertyEntry): number {
  if (/^[+-]?\d{1,19}$/.test(entry.value)) return Math.max(0, Number(entry.value));
  return fail(entry, 'expected a whole number of bytes');
}

function counter(entry: PropertyEntry): bigint {
  const value = /^\d{1,10}$/.test(entry.value) ? BigInt(entry.value) : -1n;
  if (value >= 0n && value <= COUNTER_MAX) return value;
  return fail(entry, `expected an integer from 0 to ${COUNTER_MAX}`);
}

function superDigest(entry: PropertyEntry): string {
  if (/^[^:]+:[A-Za-z0-9+/]{27}=$/.test(entry.value)) return entry.value;
  // The value is not shown, because it may be the password itself.
  return fail({ ...entry, value: '...' }, 'expected user:base64(sha1(user:password))');
}

function words(entry: PropertyEntry): readonly string[] {
  return entry.value
    .split(',')
    .map((word) => word.trim())
    .filter((word) => word !== '');
}

export { boolean as parseBooleanProperty, text as parseTextProperty, words as parseListProperty };

const looseKey = (key: string): string => key.replaceAll(/^zookeeper[._]|[._]/gi, '').toLowerCase();

/** Whether two keys differ at most in letter case, dots, underscores and the prefix `zookeeper.`. */
export const isSimilarKey = (a: string, b: string): boolean => looseKey(a) === looseKey(b);
