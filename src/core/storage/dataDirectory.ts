/** File naming in a data directory: classifies a listing into logs, snapshots and marker files. */

import { assert } from '../base/assert.ts';
import type { FileEntry } from '../ports/disk.ts';
import { zxid, type Zxid } from '../wire/ids.ts';

const LOG_PREFIX = 'log';
const SNAPSHOT_PREFIX = 'snapshot';
/**
 * An administrator creates this file to mark an empty database as new, which lets the server vote.
 */
export const INITIALIZE_FILE = 'initialize';
/**
 * Tabkeeper-specific marker: a snapshot from the leader is about to replace the local history. See
 * `snapshotInstallation.ts`.
 */
export const INSTALLING_FILE = 'installingSnapshot';

/** The folders of `historyKeeper.ts`. */
export const isKeptFolderName = (name: string): boolean =>
  /^(?:superseded|replaced)-[1-9]\d{0,14}$/.test(name);

const LOG_NAME = /^log\.([0-9a-fA-F]{1,16})$/;
const SNAPSHOT_NAME = /^snapshot\.([0-9a-fA-F]{1,16})(?:\.(?:gz|snappy))?$/;

/**
 * A log or a snapshot. `zxid` comes from its name: the first transaction of a log, the last one of
 * a snapshot.
 */
export interface DataFile {
  readonly name: string;
  readonly sizeBytes: number;
  readonly zxid: Zxid;
}

export interface DataDirectory {
  /** In ascending order. */
  readonly logs: readonly DataFile[];
  /** Newest first, including compressed snapshots. */
  readonly snapshots: readonly DataFile[];
  readonly hasInitializeFile: boolean;
  readonly hasInstallingFile: boolean;
}

export function readDirectory(entries: readonly FileEntry[]): DataDirectory {
  return {
    logs: dataFiles(entries, LOG_NAME).sort(byZxid),
    snapshots: dataFiles(entries, SNAPSHOT_NAME).sort(byZxid).reverse(),
    hasInitializeFile: entries.some(({ name }) => name === INITIALIZE_FILE),
    hasInstallingFile: entries.some(({ name }) => name === INSTALLING_FILE),
  };
}

export const logName = (first: Zxid): string => `${LOG_PREFIX}.${hexOf(first)}`;
export const snapshotName = (last: Zxid, isCompressed: boolean): string =>
  `${SNAPSHOT_PREFIX}.${hexOf(last)}${isCompressed ? '.gz' : ''}`;

export const isGzipped = ({ name }: Pick<DataFile, 'name'>): boolean => name.endsWith('.gz');
export const isSnappy = ({ name }: Pick<DataFile, 'name'>): boolean => name.endsWith('.snappy');

export const SNAPPY_REFUSAL =
  'Snappy compression is not supported; let ZooKeeper take a snapshot with snapshot.compression.method=gz or without that setting';

/**
 * The logs that may contain transactions after `after`: the last log that starts at or before it,
 * and all later ones.
 */
export function logsFrom(logs: readonly DataFile[], after: Zxid): readonly DataFile[] {
  const next = logs.findIndex((log) => log.zxid > after);
  if (next < 0) return logs.slice(-1);
  return logs.slice(Math.max(0, next - 1));
}

/** The newest snapshot that ends before the first log, such as one from a leader (SNAP). */
export const findUnloggedSnapshot = ({ logs, snapshots }: DataDirectory): DataFile | undefined =>
  snapshots.find(({ zxid: last }) => last > 0n && logs.every((log) => last < log.zxid));

function hexOf(value: Zxid): string {
  assert(value >= 0n, `cannot name a file after the negative zxid ${value}`);
  return value.toString(16);
}

function dataFiles(entries: readonly FileEntry[], pattern: RegExp): DataFile[] {
  return entries.flatMap(({ name, sizeBytes }) => {
    const hex = pattern.exec(name)?.[1];
    if (hex === undefined) return [];
    const value = BigInt(`0x${hex}`);
    return BigInt.asIntN(64, value) < 0n ? [] : [{ name, sizeBytes, zxid: zxid(value) }];
  });
}

const byZxid = (left: DataFile, right: DataFile): number =>
  left.zxid < right.zxid ? -1 : left.zxid > right.zxid ? 1 : 0;
