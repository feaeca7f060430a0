/** Parses the files other than server logs: `zoo.cfg`, and saved output of `mntr`, `stat`, `srvr` and `cons`. Pure. */

import { type Zxid, zxidFromString } from '../../core/wire/ids.ts';
import { parseProperties } from '../../core/config/javaProperties.ts';
import type { CollectorPause } from './collectorLog.ts';
import type { Owner } from './servers.ts';
import { type LoggedId, toLoggedId } from './textLayout.ts';

export type SupportFile<Id = number> =
  | ConfigurationFile<Id>
  | StatusFile
  | CollectorFile
  | { readonly kind: 'data'; readonly isLog: boolean }
  | { readonly kind: 'other' };

/** A parsed file and the server it belongs to. */
export interface OwnedSupportFile {
  /** The version in the name of a `zoo.cfg.dynamic.<version>` file. */
  readonly dynamicVersion?: Zxid | undefined;
  /** The index in `Incident.files`. */
  readonly file: number;
  readonly path: string;
  readonly owner: Owner;
  readonly parsed: SupportFile;
}

export interface ConfigurationFile<Id = number> {
  readonly kind: 'configuration';
  /** The `server.N` values by id. */
  readonly members: ReadonlyMap<Id, string>;
  readonly isReconfigurable: boolean;
  readonly voterCount: number;
  /** Null if the file sets no timing at all, like a dynamic configuration file. */
  readonly tickTimeMs: number | null;
  /** In ticks; null if not set. */
  readonly initLimit: number | null;
  readonly syncLimit: number | null;
}

/** A value from a status file, and the line it came from. */
export interface StatusLine {
  readonly value: number;
  readonly line: number;
  readonly text: string;
}

/** A field is null if the file does not have it. */
export interface StatusFile {
  readonly kind: 'status';
  /** The number of connections from each client's host, with the line of the first one. */
  readonly connections: ReadonlyMap<string, StatusLine>;
  readonly isLeader: boolean;
  /** The number of outstanding requests. */
  readonly outstanding: StatusLine | null;
  readonly maxLatencyMs: StatusLine | null;
  readonly openFiles: StatusLine | null;
  readonly maxFiles: StatusLine | null;
}

/** A log of Java's garbage collector. */
export interface CollectorFile {
  readonly kind: 'collector';
  readonly pauses: readonly CollectorPause[];
}

const MEMBER = /^server\.(\d+)$/;
const CONFIGURATION = /^[ \t]*(?:dataDir|tickTime|initLimit|syncLimit|server\.\d+)[ \t]*[=:]/m;
/** ZooKeeper's `tickTime` if `zoo.cfg` does not set it. The sample file sets 2000. */
const DEFAULT_TICK_MS = 3_000;
const STATUS = /^(?:zk_version\t|Zookeeper version: | \/[\da-fA-F.:%]+\[\d+\]\()/m;
/** Connections as `cons` and `stat` list them. */
const CONNECTION = /^ \/([\da-fA-F.:%]+):\d+\[\d+\]\(/;
/** The formats of `mntr`, and of `srvr` and `stat`. */
const NUMBERS = {
  outstanding: /^(?:zk_outstanding_requests\t|Outstanding: )(\d+)/,
  maxLatencyMs: /^(?:zk_max_latency\t|Latency min\/avg\/max: [\d.]+\/[\d.]+\/)(\d+)/,
  openFiles: /^zk_open_file_descriptor_count\t(\d+)/,
  maxFiles: /^zk_max_file_descriptor_count\t(\d+)/,
} as const;
const LEADER = /^(?:zk_server_state\t|Mode: )leader/m;
const TRANSACTION_LOG = 'ZKLG';
const SNAPSHOT = 'ZKSN';

/** Recognizes a transaction log or a snapshot by its magic number. Returns null for other files. */
export function identifyDataFile(head: string): SupportFile | null {
  const isLog = head.startsWith(TRANSACTION_LOG);
  return isLog || head.startsWith(SNAPSHOT) ? { kind: 'data', isLog } : null;
}

/**
 * Parses a configuration or status file. `head` is the start of the file, or all of it if it is
 * short.
 * @throws ConfigError for a configuration with a malformed escape
 */
export function parseSupportFile(head: string): SupportFile<LoggedId> {
  if (CONFIGURATION.test(head)) return readConfiguration(head);
  return STATUS.test(head) ? readStatus(head) : { kind: 'other' };
}

function readConfiguration(text: string): ConfigurationFile<LoggedId> {
  const values = new Map(parseProperties(text).map(({ key, value }) => [key, value.trim()]));
  const members = new Map<LoggedId, string>();
  for (const [key, value] of values) {
    const myid = MEMBER.exec(key)?.[1];
    if (myid !== undefined) members.set(toLoggedId(myid), value);
  }
  const observerCount = [...members.values()].filter((value) => /:observer\b/.test(value)).length;
  const positive = (key: string): number | null => {
    const value = values.get(key) ?? '';
    return /^\d+$/.test(value) && Number(value) > 0 ? Number(value) : null;
  };
  const [initLimit, syncLimit] = [positive('initLimit'), positive('syncLimit')];
  const hasLimits = initLimit !== null || syncLimit !== null;
  return {
    kind: 'configuration',
    members,
    isReconfigurable: values.get('reconfigEnabled')?.toLowerCase() === 'true',
    voterCount: members.size - observerCount,
    tickTimeMs: positive('tickTime') ?? (hasLimits ? DEFAULT_TICK_MS : null),
    initLimit,
    syncLimit,
  };
}

export function findDynamicVersion(path: string): Zxid | undefined {
  const digits = /\.dynamic\.([0-9a-f]{1,15})$/i.exec(path)?.[1];
  return digits === undefined ? undefined : zxidFromString(`0x${digits.toLowerCase()}`);
}

function readStatus(text: string): StatusFile {
  const lines = text.split(/\r?\n/);
  const connections = new Map<string, StatusLine>();
  for (const [at, each] of lines.entries()) {
    const host = CONNECTION.exec(each)?.[1];
    if (host === undefined) continue;
    const known = connections.get(host) ?? { value: 0, line: at + 1, text: each };
    connections.set(host, { ...known, value: known.value + 1 });
  }
  const numberOf = (pattern: RegExp): StatusLine | null => {
    const at = lines.findIndex((each) => pattern.test(each));
    const found = lines[at];
    if (found === undefined) return null;
    return { value: Number(pattern.exec(found)?.[1]), line: at + 1, text: found };
  };
  return {
    kind: 'status',
    connections,
    isLeader: LEADER.test(text),
    outstanding: numberOf(NUMBERS.outstanding),
    maxLatencyMs: numberOf(NUMBERS.maxLatencyMs),
    openFiles: numberOf(NUMBERS.openFiles),
    maxFiles: numberOf(NUMBERS.maxFiles),
  };
}
