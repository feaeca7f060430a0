/**
 * A watch table (`WatchManager`): the watchers of each path and their modes. A watcher can watch a
 * path in several modes, but receives each event once.
 */

import type { ServerWatcher, ServerWatchedEvent } from './watcher.ts';
import { parentPath, ROOT } from './paths.ts';

/** The modes of a watch, as bits: a watcher may have all three on one path. */
export const WatcherMode = { STANDARD: 1, PERSISTENT: 2, PERSISTENT_RECURSIVE: 4 } as const;
export type WatcherMode = (typeof WatcherMode)[keyof typeof WatcherMode];
export const ANY_MODE =
  WatcherMode.STANDARD | WatcherMode.PERSISTENT | WatcherMode.PERSISTENT_RECURSIVE;

/** The counts reported by `wchs`. */
export interface WatchesSummary {
  readonly connectionCount: number;
  readonly pathCount: number;
  readonly watchCount: number;
}

const NO_WATCHERS: ReadonlySet<ServerWatcher> = new Set();

export class WatchManager {
  /** The watchers of each path, with a bit mask of their modes. */
  readonly #watchTable = new TombstoneMap<string, Map<ServerWatcher, number>>();
  /** Only watchers that have a watch, because `wchs` reports their number. */
  readonly #pathsOfWatcher = new Map<ServerWatcher, TombstoneMap<string, true>>();
  #recursiveCount = 0;

  /** Lets the tree skip building events in the common case of no watches. */
  get isEmpty(): boolean {
    return this.#watchTable.size === 0;
  }

  /** The number of (path, watcher) pairs. */
  get size(): number {
    let count = 0;
    for (const [, watchers] of this.#watchTable) count += watchers.size;
    return count;
  }

  addWatch(path: string, watcher: ServerWatcher, mode: WatcherMode = WatcherMode.STANDARD): void {
    const watchers = this.#watchTable.get(path);
    const modes = watchers?.get(watcher) ?? 0;
    if ((modes & mode) !== 0) return;
    if (watchers === undefined) this.#watchTable.set(path, new Map([[watcher, mode]]));
    else watchers.set(watcher, modes | mode);
    if (mode === WatcherMode.PERSISTENT_RECURSIVE) this.#recursiveCount++;
    let paths = this.#pathsOfWatcher.get(watcher);
    if (paths === undefined) {
      paths = new TombstoneMap();
      this.#pathsOfWatcher.set(watcher, paths);
    }
    paths.set(path, true);
  }

  /**
   * Delivers the event to the watchers of `event.path` and the recursive watchers of its ancestors,
   * except those in `suppress`. One-shot watches are removed even if suppressed. Returns all
   * matching watchers, including the suppressed ones.
   */
  triggerWatch(
    event: ServerWatchedEvent,
    suppress: ReadonlySet<ServerWatcher> = NO_WATCHERS,
  ): ReadonlySet<ServerWatcher> {
    const matched = this.#takeWatchers(event);
    for (const watcher of matched) if (!suppress.has(watcher)) watcher.process(event);
    return matched;
  }

  /** Whether the watcher watches `path` itself in one of these modes. */
  containsWatcher(path: string, watcher: ServerWatcher, modes: number = ANY_MODE): boolean {
    return ((this.#watchTable.get(path)?.get(watcher) ?? 0) & modes) !== 0;
  }

  /** Removes the watcher's watches of these modes on `path`; returns false if there were none. */
  removeWatch(path: string, watcher: ServerWatcher, modes: number = ANY_MODE): boolean {
    const watchers = this.#watchTable.get(path);
    const before = watchers?.get(watcher) ?? 0;
    if (watchers === undefined || (before & modes) === 0) return false;
    this.#setModes(path, watchers, watcher, before, before & ~modes);
    return true;
  }

  /** Removes all watches of a closed connection. */
  removeWatcher(watcher: ServerWatcher): void {
    const paths = this.#pathsOfWatcher.get(watcher);
    if (paths === undefined) return;
    for (const [path] of [...paths]) this.removeWatch(path, watcher);
  }

  summary(): WatchesSummary {
    let watchCount = 0;
    for (const paths of this.#pathsOfWatcher.values()) watchCount += paths.size;
    return {
      connectionCount: this.#pathsOfWatcher.size,
      pathCount: this.#watchTable.size,
      watchCount,
    };
  }

  /** The paths of each watcher, for `wchc`. */
  *byWatcher(): IterableIterator<readonly [ServerWatcher, readonly string[]]> {
    for (const [watcher, paths] of this.#pathsOfWatcher)
      yield [watcher, Array.from(paths, ([path]) => path)];
  }

  /** The watchers of each path, for `wchp`. */
  *byPath(): IterableIterator<readonly [string, Iterable<ServerWatcher>]> {
    for (const [path, watchers] of this.#watchTable) yield [path, watchers.keys()];
  }

  #takeWatchers(event: ServerWatchedEvent): ReadonlySet<ServerWatcher> {
    const here = this.#watchTable.get(event.path);
    if (here === undefined && this.#recursiveCount === 0) return NO_WATCHERS;
    const matched = new Set<ServerWatcher>();
    if (here !== undefined) this.#takeFrom(event.path, here, matched);
    if (this.#recursiveCount > 0) this.#addRecursiveWatchers(event.path, matched);
    return matched;
  }

  #takeFrom(path: string, watchers: Map<ServerWatcher, number>, matched: Set<ServerWatcher>): void {
    for (const [watcher, modes] of [...watchers]) {
      matched.add(watcher);
      this.#setModes(path, watchers, watcher, modes, modes & ~WatcherMode.STANDARD);
    }
  }

  #addRecursiveWatchers(path: string, matched: Set<ServerWatcher>): void {
    for (let ancestor = path; ancestor !== ROOT;) {
      ancestor = parentPath(ancestor);
      for (const [watcher, modes] of this.#watchTable.get(ancestor) ?? [])
        if ((modes & WatcherMode.PERSISTENT_RECURSIVE) !== 0) matched.add(watcher);
    }
  }

  #setModes(
    path: string,
    watchers: Map<ServerWatcher, number>,
    watcher: ServerWatcher,
    before: number,
    after: number,
  ): void {
    if (after === before) return;
    if ((before & ~after & WatcherMode.PERSISTENT_RECURSIVE) !== 0) this.#recursiveCount--;
    if (after !== 0) {
      watchers.set(watcher, after);
      return;
    }
    watchers.delete(watcher);
    if (watchers.size === 0) this.#watchTable.delete(path);
    const paths = this.#pathsOfWatcher.get(watcher);
    paths?.delete(path);
    if (paths?.size === 0) this.#pathsOfWatcher.delete(watcher);
  }
}

/** Tombstones are purged once they outnumber the live entries by more than this. */
const SPARE_TOMBSTONE_COUNT = 64;

/**
 * A map for keys that are repeatedly deleted and set again, such as the path of a watched lock. A
 * native `Map` scans its deleted entries until it is rehashed (measured: 0.06 ms per operation
 * among 10,000 other keys). This map leaves a tombstone for a deleted key and reuses it.
 */
export class TombstoneMap<K, V> implements Iterable<readonly [K, V]> {
  readonly #entries = new Map<K, { value: V } | null>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  has(key: K): boolean {
    return (this.#entries.get(key) ?? null) !== null;
  }

  get(key: K): V | undefined {
    return this.#entries.get(key)?.value;
  }

  set(key: K, value: V): void {
    if (!this.has(key)) this.#size++;
    this.#entries.set(key, { value });
  }

  /** Returns false if there was no such key. */
  delete(key: K): boolean {
    if (!this.has(key)) return false;
    this.#entries.set(key, null);
    this.#size--;
    if (this.#entries.size > 2 * this.#size + SPARE_TOMBSTONE_COUNT) this.#purgeTombstones();
    return true;
  }

  *[Symbol.iterator](): IterableIterator<readonly [K, V]> {
    for (const [key, entry] of this.#entries) if (entry !== null) yield [key, entry.value];
  }

  #purgeTombstones(): void {
    for (const [key, entry] of this.#entries) if (entry === null) this.#entries.delete(key);
  }
}
