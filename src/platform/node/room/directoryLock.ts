/**
 * Prevents a second process from using a data directory. A lock left by a crash or a power cut is
 * ignored: its process no longer exists, or has not touched it recently.
 */

import { rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { tryParseJson } from '../../../core/wire/fieldCodec.ts';
import { explainFolderError } from './folderErrors.ts';
import { isAlive } from '../isAlive.ts';
import { readTextFileIfExists } from '../textFile.ts';

const TOUCH_INTERVAL_MS = 2_000;
/** An older lock is stale even if its pid exists, because pids are reused. */
const STALE_AFTER_MS = 10_000;

export class DirectoryLock {
  readonly #file: string;
  readonly #text: string;
  readonly #timer: NodeJS.Timeout;

  /** `lost` is called with a message for the user if this process loses the lock. */
  constructor(folder: string, lost: (reason: string) => void) {
    this.#file = join(folder, 'lock');
    this.#text = JSON.stringify({ pid: process.pid, host: hostname(), sinceMs: Date.now() });
    this.#acquire(folder);
    this.#timer = setInterval(() => {
      try {
        this.#touch(folder);
      } catch (error) {
        lost(explainFolderError(folder, error).message);
      }
    }, TOUCH_INTERVAL_MS);
    this.#timer.unref();
  }

  get isOurs(): boolean {
    return readTextFileIfExists(this.#file) === this.#text;
  }

  release(): void {
    clearInterval(this.#timer);
    if (!this.isOurs) return;
    try {
      rmSync(this.#file);
    } catch {
      // The disk has become read-only. The lock will be ignored once this process has exited.
    }
  }

  #touch(folder: string): void {
    const text = readTextFileIfExists(this.#file);
    if (text === null) throw new Error(`${folder} was deleted.`);
    if (text !== this.#text) throw new Error(`Another process has taken ${folder}.`);
    utimesSync(this.#file, new Date(), new Date());
  }

  #acquire(folder: string): void {
    const text = readTextFileIfExists(this.#file);
    const owner = text === null ? null : ownerOf(this.#file, text);
    if (owner !== null) {
      throw new Error(
        `${folder} is in use by ${owner}. Stop that one first, or give each server a directory of its own.`,
      );
    }
    // If there was no lock, any file there now belongs to a process that has just started.
    if (text !== null) rmSync(this.#file, { force: true });
    try {
      writeFileSync(this.#file, this.#text, { flag: 'wx' });
    } catch (error) {
      const lostRace = error instanceof Error && 'code' in error && error.code === 'EEXIST';
      throw lostRace ? new Error(`Another process has just locked ${folder}.`) : error;
    }
  }
}

/** Describes the process that holds the lock, or returns null if none does. */
function ownerOf(file: string, text: string): string | null {
  if (Date.now() - statSync(file).mtimeMs > STALE_AFTER_MS) return null;
  const owner = tryParseJson(text);
  if (typeof owner !== 'object' || owner === null || !('pid' in owner) || !('host' in owner)) {
    return null;
  }
  const { pid, host } = owner;
  if (host !== hostname()) return `process ${String(pid)} of ${String(host)}`;
  const isRunning = typeof pid === 'number' && pid !== process.pid && isAlive(pid);
  return isRunning ? `process ${pid}` : null;
}
