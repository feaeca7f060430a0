/**
 * Keeps a second server out of a data directory, for `server`, `join` and `Ensemble`. The lock is the file `lock` next to
 * `version-2`, where Apache ZooKeeper does not look.
 */

import { existsSync, mkdirSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { errorMessage } from '../../core/base/errors.ts';
import { errorCodeOf } from './errorCode.ts';
import {
  ageMsOf,
  describeOwner,
  isOpenAs,
  isOwnerRunning,
  isUnchanged,
  readLock,
  removeStaleLock,
  STALE_AFTER_MS,
  touchLock,
  tryLock,
  unlock,
} from './lockFile.ts';
import { clearTimeout, monotonicNow, setTimeout } from './realTimers.ts';

const TOUCH_INTERVAL_MS = 2_000;
const POLL_INTERVAL_MS = 100;
/** The data directories inside the folder of `join` or an `Ensemble`. */
const SERVER_FOLDER = /^server[-.]\d+$/;

const lockFileOf = (folder: string): string => join(folder, 'lock');

export class DirectoryInUseError extends Error {
  readonly folder: string;
  readonly owner: string;

  constructor(folder: string) {
    const owner = describeOwner(lockFileOf(folder));
    super(
      `${folder} is in use by ${owner}. Stop that one first, or give each server a directory of its own.`,
    );
    this.folder = folder;
    this.owner = owner;
  }
}

interface Held {
  readonly file: string;
  readonly descriptor: number;
  readonly timer: NodeJS.Timeout;
}

/** The locks of one owner. Call {@link waitForStaleLocks} before taking them. */
export class DirectoryLocks {
  readonly #held = new Map<string, Held>();
  readonly #lost: (reason: string, folder: string) => void;
  #hasWarned = false;

  /** `lost` is called with a message for the user if a lock is deleted or taken over. */
  constructor(lost: (reason: string, folder: string) => void) {
    this.#lost = lost;
  }

  /**
   * Creates the folder if needed and locks it, unless this owner has done so already, under any name.
   *
   * @throws DirectoryInUseError, or the system's error
   */
  acquire(folder: string): void {
    mkdirSync(folder, { recursive: true });
    if (this.holds(folder)) return;
    this.#release(folder);
    const file = lockFileOf(realpathSync(folder));
    const descriptor = tryLock(file);
    if (descriptor === null) throw new DirectoryInUseError(folder);
    const timer = setTimeout(() => this.#touch(folder, held), TOUCH_INTERVAL_MS).unref();
    const held: Held = { file, descriptor, timer };
    this.#held.set(folder, held);
  }

  holds(folder: string): boolean {
    const file = lockFileOf(folder);
    return [...this.#held.values()].some(({ descriptor }) => isOpenAs(file, descriptor));
  }

  releaseAll(): void {
    for (const folder of this.#held.keys()) this.#release(folder);
  }

  #release(folder: string): void {
    const held = this.#held.get(folder);
    if (held === undefined) return;
    this.#held.delete(folder);
    clearTimeout(held.timer);
    unlock(held.file, held.descriptor);
  }

  #touch(folder: string, { file, descriptor, timer }: Held): void {
    let isHeld = true;
    try {
      isHeld = isOpenAs(file, descriptor);
      if (isHeld) touchLock(descriptor, (error) => this.#warn(folder, error));
    } catch (error) {
      this.#warn(folder, error);
    }
    if (isHeld) return void timer.refresh();
    const reason = existsSync(file) ? 'another process has taken it' : 'it was deleted';
    this.#lost(`Lost the lock on ${folder}: ${reason}.`, folder);
  }

  /** The lock is still ours. If somebody takes it for stale, a later touch notices. */
  #warn(folder: string, error: unknown): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    process.emitWarning(`Cannot refresh the lock on ${folder}: ${errorMessage(error)}. Retrying.`);
  }
}

/**
 * Locks a server's `dataDir` and `dataLogDir` until this process exits.
 *
 * @throws DirectoryInUseError, or the system's error
 */
export async function lockUntilExit(
  folders: readonly string[],
  lost: (reason: string) => void,
): Promise<void> {
  const locks = new DirectoryLocks(lost);
  process.once('exit', () => locks.releaseAll());
  await Promise.all(folders.map(waitIfStale));
  for (const folder of folders) {
    try {
      locks.acquire(folder);
    } catch (error) {
      // ZooKeeper needs only `version-2` to be writable.
      const inner = join(folder, 'version-2');
      const isReadOnly = errorCodeOf(error) === 'EACCES' || errorCodeOf(error) === 'EROFS';
      if (!isReadOnly || !existsSync(inner)) throw error;
      await waitIfStale(inner);
      locks.acquire(inner);
    }
  }
}

/**
 * Removes the locks that an owner which cannot be inspected, such as a killed container, has left in the folder and in its
 * servers' folders. It takes up to 10 s to be sure that nobody touches them.
 *
 * @throws DirectoryInUseError if somebody does
 */
export async function waitForStaleLocks(folder: string): Promise<void> {
  if (!existsSync(folder) || !statSync(folder).isDirectory()) return;
  const servers = readdirSync(folder).filter((name) => SERVER_FOLDER.test(name));
  await Promise.all([folder, ...servers.map((name) => join(folder, name))].map(waitIfStale));
}

async function waitIfStale(folder: string): Promise<void> {
  const file = lockFileOf(folder);
  const found = readLock(file);
  if (found === null || isOwnerRunning(found) !== null) return;
  // Another machine's clock may be behind or ahead, so the file's age is only a hint.
  const minWaitMs = (found.owner?.host ?? hostname()) === hostname() ? 0 : 1.5 * TOUCH_INTERVAL_MS;
  const endMs = monotonicNow() + Math.max(minWaitMs, STALE_AFTER_MS - Math.max(0, ageMsOf(found)));
  while (monotonicNow() < endMs) {
    await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
    const now = readLock(file);
    if (now === null) return;
    if (!isUnchanged(found, now)) throw new DirectoryInUseError(folder);
  }
  removeStaleLock(file, found);
}
