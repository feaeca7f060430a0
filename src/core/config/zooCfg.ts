/**
 * Parses `zoo.cfg` into a validated `PeerConfig` (`QuorumPeerConfig.parse`). Errors and warnings
 * include the line number.
 */

import { sid, type Sid } from '../wire/ids.ts';
import type { AuthConfig } from './authConfig.ts';
import { checkRequiredScheme, isAuthKey, readAuthSettings } from './authKeys.ts';
import { readClientAddresses } from './clientAddresses.ts';
import { ConfigError, type ConfigWarning } from './configError.ts';
import { findSessionIdClashes } from './serverIds.ts';
import { isMemberKey, buildQuorumVerifier } from './configText.ts';
import { parseProperties, type PropertyEntry } from './javaProperties.ts';
import {
  toConfigError,
  DEFAULT_SNAPSHOT_SIZE_FACTOR,
  isDistributed,
  findConfigProblems,
  withDefaults,
} from './makePeerConfig.ts';
import {
  isMonitoringKey,
  type MonitoringSettings,
  readMonitoringSettings,
} from './monitoringSettings.ts';
import type { PeerConfig } from './peerConfig.ts';
import type { LearnerType } from './quorumServer.ts';
import type { QuorumVerifier } from './quorumVerifier.ts';
import { isTlsEntry, readTlsSettings, readX509Config, type TlsSettings } from './tlsSettings.ts';
import {
  FILE_ONLY_KEYS,
  KEYS_WITHOUT_EFFECT,
  MIN_COMMIT_LOG_COUNT,
  MIN_SNAP_COUNT,
  MIN_SNAP_RETAIN_COUNT,
  VALUE_KEYS,
} from './zooCfgKeys.ts';

/** Configuration inputs other than `zoo.cfg` itself. A missing file is null. */
export interface ConfigSources {
  /** Text of `<dataDir>/myid`. */
  readonly myid: string | null;
  /** Text of the file named by `dynamicConfigFile`: see {@link findDynamicConfigFile}. */
  readonly dynamicConfig: string | null;
  /**
   * Settings from outside the file, like Java's system properties. A line in the file overrides
   * them.
   */
  readonly properties?: ReadonlyMap<string, string>;
  /** Reads the JAAS file that the settings name, and returns the setting `jaas`. */
  readonly readJaas?: (settings: Partial<AuthConfig>) => Partial<AuthConfig>;
}

export interface ParsedConfig {
  readonly config: PeerConfig;
  readonly tls: TlsSettings;
  readonly monitoring: MonitoringSettings;
  readonly warnings: readonly ConfigWarning[];
}

const NO_SOURCES: ConfigSources = { myid: null, dynamicConfig: null };
const SUPPORTED_ELECTION_ALG = 3;

/** The value of `dynamicConfigFile`, if set. The caller must read that file before parsing. */
export const findDynamicConfigFile = (text: string): string | null =>
  new ZooCfg(text).valueOf('dynamicConfigFile');

/** @throws ConfigError with the line, the key, the value and how to correct it */
export function parseZooCfg(text: string, sources: ConfigSources = NO_SOURCES): ParsedConfig {
  const cfg = new ZooCfg(text, sources.properties);
  const entries = parseProperties(text);
  const parsed = withSyntaxHints(entries, () => parse(cfg, sources));
  return { ...parsed, warnings: [...parsed.warnings, ...syntaxWarnings(entries)] };
}

function parse(cfg: ZooCfg, sources: ConfigSources): ParsedConfig {
  checkElectionAlg(cfg);
  checkCompression(cfg);
  const values = [...cfg.valueEntries()].reduce((all, one) => ({ ...all, ...one }), {});
  const auth = readAuthSettings(cfg.all());
  const verifier = readMembers(cfg, sources);
  const own = sources.myid === null ? null : parseMyid(sources.myid);
  const self = own === null ? undefined : verifier?.allMembers.get(own);
  const addresses = readClientAddresses(cfg, self);
  const config = withDefaults({
    ...values,
    ...auth,
    ...sources.readJaas?.(auth),
    dataDir: values.dataDir ?? '',
    sid: own,
    quorumVerifier: verifier,
    learnerType: self?.type ?? readPeerType(cfg) ?? 'participant',
    ...addresses,
    ...readX509Config(cfg, addresses.secureClientAddress !== null),
    ...clampToRange(cfg, values),
  });
  const [problem] = findConfigProblems(config);
  if (problem !== undefined) {
    throw toConfigError(problem, cfg.lineOf(problem.key) ?? cfg.lineOfIgnoringCase(problem.key));
  }
  checkRequiredScheme(cfg.all(), config);
  checkEndpoints(cfg, config);
  const monitoring = readMonitoringSettings(cfg);
  const adminUsesTls = Boolean(monitoring.admin?.tls);
  const tls = readTlsSettings(cfg, config.secureClientAddress !== null, adminUsesTls);
  return { config, tls, monitoring, warnings: [...cfg.warnings, ...ensembleWarnings(cfg, config)] };
}

/**
 * A hint for a value with a trailing comment or quotes. These are probably mistakes, because
 * ZooKeeper treats them as part of the value.
 */
function syntaxHint({ value }: PropertyEntry): string | null {
  if (/\s#/.test(value)) return 'a # comment must be on its own line';
  return /^(["']).*\1\s*$/.test(value)
    ? 'remove the quotes, which are read as part of the value'
    : null;
}

/** Runs `read`, and appends the hint to any error about such a line. */
function withSyntaxHints<T>(entries: readonly PropertyEntry[], read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof ConfigError) || error.line === null) throw error;
    const entry = entries.find(({ line }) => line === error.line);
    const hint = entry === undefined ? null : syntaxHint(entry);
    if (hint !== null) error.message += `; ${hint}`;
    throw error;
  }
}

const syntaxWarnings = (entries: readonly PropertyEntry[]): readonly ConfigWarning[] =>
  entries.flatMap((entry) => {
    const hint = syntaxHint(entry);
    if (hint === null) return [];
    const { key, value, line } = entry;
    const message = /password|superDigest/i.test(key)
      ? `${key} is everything after the =; ${hint}`
      : `${key} is ${value.trim()} (everything after the =); ${hint}`;
    return [{ line, key, message }];
  });

/** The entries by key (the last value wins, as in Java) and the warnings collected so far. */
class ZooCfg {
  readonly warnings: ConfigWarning[] = [];
  readonly #entries = new Map<string, PropertyEntry>();

  constructor(text: string, properties: ReadonlyMap<string, string> = new Map()) {
    for (const [key, value] of properties) this.#setProperty(key, value.trim());
    for (const { key, value, line } of parseProperties(text)) {
      const earlier = this.#entries.get(key);
      if (earlier !== undefined) {
        this.warn(earlier.line, key, `${key} is set again on line ${line}, which takes precedence`);
      }
      this.#entries.set(key, { key, value: value.trim(), line });
    }
  }

  #setProperty(key: string, value: string): void {
    if (FILE_ONLY_KEYS.has(key) || isMemberKey(key)) {
      this.warn(null, key, `${key} in the environment has no effect; set it in zoo.cfg`);
    } else {
      this.#entries.set(key, { key, value, line: null });
    }
  }

  get(key: string): PropertyEntry | null {
    return this.#entries.get(key) ?? null;
  }

  valueOf(key: string): string | null {
    return this.get(key)?.value ?? null;
  }

  lineOf(key: string): number | null {
    return this.get(key)?.line ?? null;
  }

  /** The line number of `key`, ignoring case. */
  lineOfIgnoringCase(key: string): number | null {
    const entries = [...this.#entries.values()];
    return entries.find((entry) => entry.key.toLowerCase() === key.toLowerCase())?.line ?? null;
  }

  all(): readonly PropertyEntry[] {
    return [...this.#entries.values()];
  }

  members(): readonly PropertyEntry[] {
    return [...this.#entries.values()].filter(({ key }) => isMemberKey(key));
  }

  /** Parses every entry that sets a field, and warns about unused keys. */
  *valueEntries(): Iterable<Partial<PeerConfig>> {
    for (const entry of this.#entries.values()) {
      if (isAuthKey(entry.key) || isMonitoringKey(entry.key)) continue;
      const read = VALUE_KEYS.get(entry.key);
      if (read !== undefined) yield read(entry);
      else if (!OTHER_KEYS.has(entry.key) && !isMemberKey(entry.key) && !isTlsEntry(entry)) {
        this.warn(entry.line, entry.key, whyUnused(entry.key));
      }
    }
  }

  warn(line: number | null, key: string, message: string): void {
    this.warnings.push({ line, key, message });
  }
}

const OTHER_KEYS: ReadonlySet<string> = new Set([
  'clientPort',
  'clientPortAddress',
  'electionAlg',
  'peerType',
  'dynamicConfigFile',
]);

function whyUnused(key: string): string {
  for (const [prefix, reason] of KEYS_WITHOUT_EFFECT) {
    const applies = /[._]$/.test(prefix) ? key.startsWith(prefix) : key === prefix;
    if (applies) return `${key} has no effect: ${reason}`;
  }
  const bare = key.replace(/^zookeeper\./, '').toLowerCase();
  const suggestion = [...VALUE_KEYS.keys(), ...OTHER_KEYS].find(
    (known) => known.toLowerCase() === bare,
  );
  return suggestion === undefined
    ? `${key} is not a known key and has no effect`
    : `${key} is not a known key and has no effect; did you mean ${suggestion}?`;
}

/** Like ZooKeeper, we write plain snapshots if we do not know the method. */
function checkCompression(cfg: ZooCfg): void {
  const entry = cfg.get('snapshot.compression.method');
  if (entry === null || /^(gz)?$/i.test(entry.value)) return;
  const { line, key, value } = entry;
  cfg.warn(line, key, `${key}=${value} is not supported, so snapshots are not compressed; use gz`);
}

function checkElectionAlg(cfg: ZooCfg): void {
  const entry = cfg.get('electionAlg');
  if (entry === null || entry.value === String(SUPPORTED_ELECTION_ALG)) return;
  throw new ConfigError(
    entry.line,
    `electionAlg=${entry.value}: only ${SUPPORTED_ELECTION_ALG} (fast leader election) is supported; use that value or remove the line`,
  );
}

function readMembers(cfg: ZooCfg, files: ConfigSources): QuorumVerifier | null {
  const pointer = cfg.get('dynamicConfigFile');
  const [member] = cfg.members();
  if (pointer === null) return member === undefined ? null : buildQuorumVerifier(cfg.members(), 0n);
  if (member !== undefined) {
    throw new ConfigError(
      member.line,
      `${member.key} must be in ${pointer.value}, because dynamicConfigFile is set on line ${pointer.line}`,
    );
  }
  if (files.dynamicConfig === null) {
    throw new ConfigError(
      pointer.line,
      `dynamicConfigFile=${pointer.value}: there is no such file; create it or list the servers in zoo.cfg`,
    );
  }
  return readDynamicConfig(pointer.value, files.dynamicConfig);
}

function readDynamicConfig(name: string, text: string): QuorumVerifier {
  const entries = parseProperties(text);
  const unexpected = entries.find(({ key }) => !isMemberKey(key));
  if (unexpected !== undefined) {
    throw new ConfigError(
      unexpected.line,
      `"${unexpected.key}" is not allowed in ${name}; expected server.N, group.N or weight.N`,
    );
  }
  return withSyntaxHints(entries, () => buildQuorumVerifier(entries, versionInFileName(name)));
}

/**
 * `zoo.cfg.dynamic.1001` has version 0x1001. A name without a hex number at the end has version 0.
 */
function versionInFileName(name: string): bigint {
  const hex = /\.([0-9a-fA-F]{1,16})$/.exec(name)?.[1];
  return hex === undefined ? 0n : BigInt.asIntN(64, BigInt(`0x${hex}`));
}

function parseMyid(text: string): Sid {
  const [first = ''] = text.split(/\r\n|\r|\n/);
  if (/^\s*\d{1,19}\s*$/.test(first)) return sid(BigInt(first.trim()));
  throw new ConfigError(
    null,
    `myid contains "${first}"; expected this server's id (the N in server.N)`,
  );
}

function readPeerType(cfg: ZooCfg): LearnerType | null {
  const entry = cfg.get('peerType');
  if (entry === null) return null;
  const type = entry.value.toLowerCase();
  if (type === 'observer' || type === 'participant') return type;
  throw new ConfigError(entry.line, `peerType=${entry.value}: expected participant or observer`);
}

function clampToRange(cfg: ZooCfg, values: Partial<PeerConfig>): Partial<PeerConfig> {
  const raise = (key: string, value: number | undefined, minimum: number): number | undefined => {
    if (value === undefined || value >= minimum) return value;
    cfg.warn(cfg.lineOf(key), key, `${key}=${value} is too small; ${minimum} is used`);
    return minimum;
  };
  const snapRetainCount = raise(
    'autopurge.snapRetainCount',
    values.snapRetainCount,
    MIN_SNAP_RETAIN_COUNT,
  );
  const snapCount = raise('snapCount', values.snapCount, MIN_SNAP_COUNT);
  const commitLogCount = raise('commitLogCount', values.commitLogCount, MIN_COMMIT_LOG_COUNT);
  const snapshotSizeFactor = values.snapshotSizeFactor ?? 0;
  if (snapshotSizeFactor > 1) {
    const key = 'snapshotSizeFactor';
    cfg.warn(cfg.lineOf(key), key, `${key}=${snapshotSizeFactor} is above 1; the default is used`);
  }
  return {
    ...(snapshotSizeFactor > 1 ? { snapshotSizeFactor: DEFAULT_SNAPSHOT_SIZE_FACTOR } : {}),
    ...(snapRetainCount === undefined ? {} : { snapRetainCount }),
    ...(snapCount === undefined ? {} : { snapCount }),
    ...(commitLogCount === undefined ? {} : { commitLogCount }),
  };
}

function checkEndpoints(cfg: ZooCfg, config: PeerConfig): void {
  if (config.multiAddressEnabled || config.quorumVerifier === null) return;
  for (const server of config.quorumVerifier.allMembers.values()) {
    if (server.endpoints.length === 1) continue;
    const key = `server.${server.sid}`;
    throw new ConfigError(
      cfg.lineOf(key),
      `${key} has several addresses; set multiAddress.enabled=true or keep only one`,
    );
  }
}

function ensembleWarnings(cfg: ZooCfg, config: PeerConfig): readonly ConfigWarning[] {
  const warnings: ConfigWarning[] = [];
  const voterCount = config.quorumVerifier?.votingMembers.size ?? 0;
  const hasOracle = config.oraclePath !== null && voterCount === 2;
  const pointer = cfg.get('dynamicConfigFile');
  if (pointer !== null && config.quorumVerifier?.allMembers.size === 0) {
    const { key, line, value } = pointer;
    warnings.push({
      line,
      key,
      message: `${value} lists no servers, so this server runs standalone`,
    });
  }
  if (isDistributed(config) && voterCount <= 2 && !hasOracle) {
    warnings.push({
      line: null,
      key: 'server',
      message: 'the ensemble cannot tolerate a failure; that requires at least 3 participants',
    });
  } else if (isDistributed(config) && voterCount % 2 === 0 && !hasOracle) {
    warnings.push({
      line: null,
      key: 'server',
      message: `${voterCount} participants tolerate no more failures than ${voterCount - 1}; an odd number is better`,
    });
  } else if (!isDistributed(config) && voterCount === 1) {
    warnings.push({
      line: null,
      key: 'server',
      message: 'only one server.N line: the server runs standalone and ignores it',
    });
  }
  for (const clash of findSessionIdClashes([...(config.quorumVerifier?.allMembers.keys() ?? [])])) {
    const key = `server.${clash[1]}`;
    const message = `servers ${clash.join(' and ')} could give out the same session ids, which hold only the low byte of a server's id; give one of them another id`;
    warnings.push({ line: cfg.lineOf(key), key, message });
  }
  const asked = readPeerType(cfg);
  if (asked !== null && asked !== config.learnerType) {
    warnings.push({
      line: cfg.lineOf('peerType'),
      key: 'peerType',
      message: `peerType=${asked}, but the server.N line says ${config.learnerType}, which takes precedence`,
    });
  }
  return warnings;
}
