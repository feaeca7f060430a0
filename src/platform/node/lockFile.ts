/**
 * A lock file: creates it, finds out whether its owner still runs, and removes it if not.
 *
 * The owner keeps the file open and records the descriptor in it. Where that descriptor can be inspected, the answer is
 * exact, even for a reused pid, a paused process, a worker thread that has exited or a copy of the directory. Without
 * /proc, the owner runs if its pid belongs to a process that is older than the lock. In another container or on another
 * machine, the only sign of life is that the owner touches the file.
 */

import {
  type BigIntStats,
  closeSync,
  existsSync,
  fdatasync,
  fstatSync,
  ftruncateSync,
  openSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  writeSync,
} from 'node:fs';
import { hostname } from 'node:os';
import { tryParseJson } from '../../core/base/json.ts';
import { errorCodeOf } from './errorCode.ts';
import { isAlive } from './isAlive.ts';
import { hasRunSince } from './processAge.ts';
import { wallNow } from './realTimers.ts';

/** A lock whose owner cannot be inspected is stale if it has not been touched for this long. */
export const STALE_AFTER_MS = 10_000;

interface Owner {
  readonly pid: number;
  readonly host: string;
  /** This and `descriptor` are missing in the locks of earlier releases. */
  readonly pidNamespace?: unknown;
  readonly descriptor?: unknown;
  /** This and `inode` are missing in the locks of 1.0.0. */
  readonly sinceMs?: unknown;
  readonly inode?: unknown;
}

export interface FoundLock {
  readonly text: string;
  readonly stats: BigIntStats;
  /** Null if the file is damaged or still being written. */
  readonly owner: Owner | null;
}

/** Returns the descriptor of the new lock file, or null if someone else has the lock. */
export function tryLock(file: string): number | null {
  const found = readLock(file);
  if (found !== null) {
    if (isOwnerRunning(found) ?? ageMsOf(found) <= STALE_AFTER_MS) return null;
    removeStaleLock(file, found);
  }
  const descriptor = nullOnErrno(['EEXIST'], () => openSync(file, 'wx'));
  if (descriptor === null) return null;
  try {
    writeOwner(descriptor);
    return descriptor;
  } catch (error) {
    unlock(file, descriptor);
    throw error;
  }
}

/** On a full disk the file stays empty, and only being touched keeps it. The server can then start, and purge. */
function writeOwner(descriptor: number): void {
  const owner: Owner = {
    pid: process.pid,
    host: hostname(),
    pidNamespace: pidNamespace(),
    descriptor,
    sinceMs: wallNow(),
    inode: String(fstatSync(descriptor, { bigint: true }).ino),
  };
  const text = JSON.stringify(owner);
  const writtenBytes = nullOnErrno(['ENOSPC', 'EDQUOT'], () => writeSync(descriptor, text, 0));
  if (writtenBytes !== Buffer.byteLength(text)) ftruncateSync(descriptor, 0);
}

/** Rewrites the first byte, since only a file's owner may set its times, and a mount may show another owner. */
export function touchLock(descriptor: number, failed: (error: Error) => void): void {
  if (fstatSync(descriptor).size === 0) writeOwner(descriptor);
  else writeSync(descriptor, '{', 0);
  // A file server sees a write only once it is flushed. EBADF means that the lock has been released meanwhile.
  fdatasync(descriptor, (error) => {
    if (error !== null && error.code !== 'EBADF') failed(error);
  });
}

export function unlock(file: string, descriptor: number): void {
  try {
    // A file that cannot be removed is stale once it is closed.
    nullOnErrno(['EROFS', 'EACCES', 'EPERM', 'EIO'], () => {
      if (isOpenAs(file, descriptor)) rmSync(file, { force: true });
    });
  } finally {
    closeSync(descriptor);
  }
}

/** Opens nothing, so that a server that has run out of descriptors keeps its lock. */
export function isOpenAs(file: string, descriptor: number): boolean {
  const stats = nullOnErrno(['ENOENT', 'ENOTDIR'], () => statSync(file, { bigint: true }));
  // NFS reports a file that another machine has deleted as stale.
  const open = nullOnErrno(['ESTALE', 'ENOENT'], () => fstatSync(descriptor, { bigint: true }));
  return stats !== null && open !== null && isSameFile(stats, open);
}

/** Takes a second lock meanwhile. Otherwise the slower of two starting servers could remove the other's new lock. */
export function removeStaleLock(file: string, stale: FoundLock): void {
  const guard = `${file}.takeover`;
  const descriptor = tryLock(guard);
  if (descriptor === null) return;
  try {
    if (isUnchanged(stale, readLock(file))) rmSync(file, { force: true });
  } finally {
    unlock(guard, descriptor);
  }
}

export function readLock(file: string): FoundLock | null {
  const descriptor = nullOnErrno(['ENOENT', 'ENOTDIR'], () => openSync(file, 'r'));
  if (descriptor === null) return null;
  try {
    const text = readFileSync(descriptor, 'utf8');
    const owner = tryParseJson(text);
    const stats = fstatSync(descriptor, { bigint: true });
    return { text, stats, owner: isOwner(owner) ? owner : null };
  } finally {
    closeSync(descriptor);
  }
}

export const ageMsOf = ({ stats }: FoundLock): number => wallNow() - Number(stats.mtimeMs);

export const isUnchanged = (before: FoundLock, now: FoundLock | null): boolean =>
  now?.text === before.text &&
  isSameFile(before.stats, now.stats) &&
  now.stats.mtimeNs === before.stats.mtimeNs;

/** Returns null if the owner cannot be inspected from here. */
export function isOwnerRunning({ owner, stats }: FoundLock): boolean | null {
  if (owner === null || !isLocal(owner)) return null;
  const { pid, descriptor } = owner;
  if (!isAlive(pid)) return false;
  if (typeof descriptor !== 'number') return pid === process.pid ? false : null;
  if (pid === process.pid) {
    const open = nullOnErrno(['EBADF'], () => fstatSync(descriptor, { bigint: true }));
    return open !== null && isSameFile(open, stats);
  }
  const isOpen = nullOnErrno(NO_PROC_ACCESS, () => {
    // /proc may belong to another pid namespace, or hide other users' processes.
    const isVisible = readlinkSync('/proc/self') === `${process.pid}` && existsSync(`/proc/${pid}`);
    if (!isVisible) return null;
    const open = statSync(`/proc/${pid}/fd/${descriptor}`, { bigint: true, throwIfNoEntry: false });
    return open !== undefined && isSameFile(open, stats);
  });
  if (isOpen !== null) return isOpen;
  // Probably a copy of the directory, but some mounts have no stable inode numbers.
  if (owner.inode !== undefined && owner.inode !== String(stats.ino)) return null;
  const sinceMs = typeof owner.sinceMs === 'number' ? owner.sinceMs : Number(stats.mtimeMs);
  // A process also looks younger after the clock was changed, so that alone does not free the lock.
  return hasRunSince(pid, sinceMs) ? true : null;
}

export function describeOwner(file: string): string {
  const owner = readLock(file)?.owner ?? null;
  if (owner === null) return 'a server that has just started';
  if (!isLocal(owner)) return `process ${owner.pid} of ${owner.host}`;
  return owner.pid === process.pid ? 'another server in this process' : `process ${owner.pid}`;
}

/** Whether the owner's pid means the same here. Two containers can have the same host name and the same pids. */
const isLocal = (owner: Owner): boolean =>
  owner.host === hostname() &&
  (owner.pidNamespace === undefined || owner.pidNamespace === pidNamespace());

const NO_PROC_ACCESS = ['ENOENT', 'EACCES', 'EPERM', 'ESRCH', 'ERR_ACCESS_DENIED'];

/** Null except on Linux. */
const pidNamespace = (): string | null =>
  nullOnErrno(NO_PROC_ACCESS, () => {
    const bootId = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    return `${bootId} ${readlinkSync('/proc/self/ns/pid')}`;
  });

const isSameFile = (one: BigIntStats, other: BigIntStats): boolean =>
  // On Windows, `stat` and `fstat` can report different devices for one file.
  one.ino === other.ino && (one.dev === other.dev || process.platform === 'win32');

function isOwner(value: unknown): value is Owner {
  if (typeof value !== 'object' || value === null) return false;
  if (!('pid' in value) || typeof value.pid !== 'number') return false;
  return 'host' in value && typeof value.host === 'string';
}

/** Returns null if `work` fails with one of these system errors. */
function nullOnErrno<T>(codes: readonly unknown[], work: () => T): T | null {
  try {
    return work();
  } catch (error) {
    if (codes.includes(errorCodeOf(error))) return null;
    throw error;
  }
}
