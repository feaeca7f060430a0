/** Builds a validated `PeerConfig` from partial values and ZooKeeper's defaults. */

import type { Sid } from '../wire/ids.ts';
import { AUTH_DEFAULTS, findAuthProblems } from './authConfig.ts';
import { ConfigError, NotAMemberError } from './configError.ts';
import type { PeerConfig } from './peerConfig.ts';
import { QuorumHierarchical } from './quorumHierarchical.ts';
import { maxSid } from './serverIds.ts';
import type { QuorumVerifier } from './quorumVerifier.ts';

/** Fields whose default depends on other fields. */
type Derived =
  | 'dataLogDir'
  | 'learnerType'
  | 'minSessionTimeoutMs'
  | 'maxSessionTimeoutMs'
  | 'quorumCnxnTimeoutMs'
  | 'clientAddress';

type Defaulted = Omit<PeerConfig, Derived | 'sid' | 'quorumVerifier' | 'dataDir'>;

export const DEFAULT_SNAPSHOT_SIZE_FACTOR = 0.33;

/**
 * ZooKeeper 3.10's defaults, from `QuorumPeerConfig` and the classes that read system properties.
 */
const DEFAULTS: Defaulted = {
  ...AUTH_DEFAULTS,
  secureClientAddress: null,
  maxClientCnxns: 60,
  tickTimeMs: 3_000,
  initLimit: 0,
  syncLimit: 0,
  connectToLearnerMasterLimit: 0,
  standaloneEnabled: true,
  reconfigEnabled: false,
  oraclePath: null,
  quorumListenOnAllIPs: false,
  multiAddressEnabled: false,
  syncEnabled: true,
  observerMasterPort: 0,
  observerReconnectDelayMs: 0,
  snapRetainCount: 3,
  purgeIntervalHours: 0,
  snapCount: 100_000,
  snapSizeLimitBytes: 4_194_304 * 1024,
  preAllocSizeBytes: 65_536 * 1024,
  commitLogCount: 500,
  snapshotSizeFactor: DEFAULT_SNAPSHOT_SIZE_FACTOR,
  forceSync: true,
  snapshotTrustEmpty: false,
  dbAutocreate: true,
  gzipSnapshots: false,
  digestEnabled: true,
  cnxTimeoutMs: 5_000,
  electionPortBindRetryCount: 3,
  tcpKeepAlive: false,
  minNotificationIntervalMs: 200,
  maxNotificationIntervalMs: 60_000,
  finalizeEarly: true,
  observerElectionDelayMs: 200,
  leaderConnectDelayDuringRetryMs: 100,
  leaderServes: true,
  maxTimeToWaitForEpochMs: -1,
  stepDownEarly: false,
  maxConcurrentSnapSyncs: 10,
  maxConcurrentDiffSyncs: 100,
  forceSnapshotSync: false,
  initialZxidCounter: null,
  readOnlyModeEnabled: false,
  localSessionsEnabled: false,
  globalOutstandingLimit: 1_000,
  skipACL: false,
  enforceQuota: false,
  extendedTypesEnabled: false,
  emulate353TTLNodes: false,
  containerCheckIntervalMs: 60_000,
  maxContainersPerMinute: 10_000,
  // ZooKeeper 3.10 has five minutes, which would delete stored znodes after an upgrade.
  maxNeverUsedIntervalMs: 0,
  multiReadMaxOps: 1_000,
  multiReadMaxResponseBytes: 64 * 1024 * 1024,
  superDigest: null,
  x509Enabled: false,
  x509SuperUser: null,
  juteMaxBufferBytes: 0xfffff,
  fourLetterWordWhitelist: ['srvr'],
};

const MIN_SESSION_TIMEOUT_TICKS = 2;
export const MAX_SESSION_TIMEOUT_TICKS = 20;

export type PeerConfigValues = Partial<PeerConfig> &
  Pick<PeerConfig, 'sid' | 'quorumVerifier' | 'dataDir'>;

/** @throws ConfigError if the values contradict each other */
export function makePeerConfig(values: PeerConfigValues): PeerConfig {
  const config = withDefaults(values);
  const [problem] = findConfigProblems(config);
  if (problem !== undefined) throw toConfigError(problem, null);
  return config;
}

/** Fills in the defaults without validating: see {@link findConfigProblems}. */
export function withDefaults(values: PeerConfigValues): PeerConfig {
  const tickTimeMs = values.tickTimeMs ?? DEFAULTS.tickTimeMs;
  const syncLimit = values.syncLimit ?? DEFAULTS.syncLimit;
  const self = memberOf(values.quorumVerifier, values.sid);
  return {
    ...DEFAULTS,
    dataLogDir: values.dataDir,
    learnerType: self?.type ?? 'participant',
    clientAddress: self?.clientAddress ?? null,
    minSessionTimeoutMs: tickTimeMs * MIN_SESSION_TIMEOUT_TICKS,
    maxSessionTimeoutMs: tickTimeMs * MAX_SESSION_TIMEOUT_TICKS,
    quorumCnxnTimeoutMs: tickTimeMs * syncLimit,
    ...values,
  };
}

/**
 * Whether this server is part of an ensemble rather than standalone
 * (`QuorumPeerConfig.isDistributed`).
 */
export const isDistributed = (config: PeerConfig): boolean =>
  config.quorumVerifier !== null &&
  (!config.standaloneEnabled || config.quorumVerifier.votingMembers.size > 1);

/** A reconfiguration can make an observer a voter at any time, and a voter needs its log. */
export const observersKeepLog = (config: PeerConfig): boolean =>
  config.syncEnabled || config.reconfigEnabled;

/** A validation error and the `zoo.cfg` key responsible for it. */
export interface ConfigProblem {
  readonly key: string;
  readonly message: string;
  /** Set if the problem is that this server is not in the ensemble. */
  readonly notAMember?: true;
}

export const toConfigError = (problem: ConfigProblem, line: number | null): ConfigError =>
  problem.notAMember === true
    ? new NotAMemberError(line, problem.message)
    : new ConfigError(line, problem.message);

/** Finds conflicts between values, most serious first. Assumes each value is within its range. */
export function findConfigProblems(config: PeerConfig): readonly ConfigProblem[] {
  const problems: ConfigProblem[] = [];
  const add = (key: string, message: string): number => problems.push({ key, message });
  if (config.dataDir === '') add('dataDir', 'dataDir is not set; add a line dataDir=<directory>');
  if (config.oraclePath !== null && config.quorumVerifier instanceof QuorumHierarchical) {
    add(
      'oraclePath',
      'oraclePath requires majority quorums; remove it or the group and weight lines',
    );
  }
  if (config.minSessionTimeoutMs > config.maxSessionTimeoutMs) {
    add(
      'minSessionTimeout',
      `minSessionTimeout (${config.minSessionTimeoutMs} ms) must not be larger than maxSessionTimeout (${config.maxSessionTimeoutMs} ms)`,
    );
  }
  if (config.minNotificationIntervalMs > config.maxNotificationIntervalMs) {
    add(
      'fastleader.minNotificationInterval',
      'fastleader.minNotificationInterval must not be larger than fastleader.maxNotificationInterval',
    );
  }
  problems.push(...memberProblems(config), ...sidProblems(config), ...findAuthProblems(config));
  return problems;
}

function memberProblems(config: PeerConfig): readonly ConfigProblem[] {
  const voterCount = config.quorumVerifier?.votingMembers.size ?? 0;
  const observerCount = config.quorumVerifier?.observingMembers.size ?? 0;
  if (voterCount === 0 && !config.standaloneEnabled) {
    return [
      {
        key: 'standaloneEnabled',
        message: 'standaloneEnabled=false needs at least one participant (a server.N line)',
      },
    ];
  }
  if (observerCount > 0 && voterCount <= (config.standaloneEnabled ? 1 : 0)) {
    return [
      {
        key: 'server',
        message: 'observers need an ensemble to observe: add participants (server.N lines)',
      },
    ];
  }
  if (!isDistributed(config)) return [];
  const unset = (['initLimit', 'syncLimit'] as const).filter((key) => config[key] === 0);
  return unset.map((key) => ({
    key,
    message: `${key} is not set, and an ensemble has no default for it; add a line such as ${key}=10 (in ticks)`,
  }));
}

function sidProblems(config: PeerConfig): readonly ConfigProblem[] {
  const { sid, quorumVerifier } = config;
  const problem = (message: string): readonly ConfigProblem[] => [{ key: 'myid', message }];
  if (sid === null) {
    return isDistributed(config)
      ? problem(
          `the myid file is missing; write this server's id (the N in server.N) to ${config.dataDir}/myid`,
        )
      : [];
  }
  if (isDistributed(config) && memberOf(quorumVerifier, sid) === null) {
    const message =
      quorumVerifier?.version === 0n
        ? `myid is ${sid}, but there is no line server.${sid}; add it or correct myid`
        : `myid is ${sid}, but there is no line server.${sid}; if a reconfig removed this server, list the current servers and this one in zoo.cfg instead of dynamicConfigFile`;
    return [{ key: 'myid', message, notAMember: true }];
  }
  const max = maxSid(config);
  if (sid < 0n || sid > max) {
    const reason = config.extendedTypesEnabled ? ' with extendedTypesEnabled' : '';
    return problem(`myid is ${sid}; it must be from 0 to ${max}${reason}`);
  }
  return [];
}

const memberOf = (verifier: QuorumVerifier | null, sid: Sid | null) =>
  sid === null ? null : (verifier?.allMembers.get(sid) ?? null);
