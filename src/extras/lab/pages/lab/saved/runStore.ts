/**
 * Stores this tab's run, so that it survives a reload, and the browser's recent runs. Storage may be forbidden, full or
 * damaged. Recent runs that it cannot hold are kept in memory instead.
 */

import { decodeSavedRun, type EncodedRun, encodeSavedRun, type SavedRun } from './savedRun.ts';

export const CURRENT_RUN_KEY = 'tabkeeper.lab.v1.current';
export const RECENT_RUNS_KEY = 'tabkeeper.lab.v1.recent';
export const MAX_RECENT_COUNT = 10;
/** In characters. Rooms need most of local storage. */
export const MAX_RECENT_LENGTH = 500_000;

type KeyValueStore = Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>;

export interface Storages {
  /** Session storage. */
  readonly tab: KeyValueStore;
  /** Local storage. */
  readonly browser: KeyValueStore;
}

export class RunStore {
  readonly #storages: Storages | null;
  /** Newest first. */
  #inMemory: readonly SavedRun[] = [];

  /** Pass null if the page must not use storage. */
  constructor(storages: Storages | null) {
    this.#storages = storages;
  }

  loadCurrent(): SavedRun | null {
    return decodeSavedRun(readJson(this.#storages?.tab, CURRENT_RUN_KEY));
  }

  /** Returns false if the run will not survive a reload. */
  saveCurrent(saved: SavedRun): boolean {
    const tab = this.#storages?.tab;
    if (tab === undefined) return false;
    const encoded = encodeSavedRun(saved);
    if (encoded !== null && tryWrite(tab, CURRENT_RUN_KEY, JSON.stringify(encoded))) return true;
    // A reload must not bring back an older run.
    this.clearCurrent();
    return false;
  }

  clearCurrent(): void {
    this.#storages?.tab.removeItem(CURRENT_RUN_KEY);
  }

  /** Newest first. */
  listRecent(): readonly SavedRun[] {
    const stored = this.#readRecent().flatMap((each) => decodeSavedRun(each) ?? []);
    return [...this.#inMemory, ...stored]
      .sort((a, b) => b.savedAtMs - a.savedAtMs)
      .slice(0, MAX_RECENT_COUNT);
  }

  /** Adds a recent run. `previous` is an earlier state of the same run, which it replaces. */
  addRecent(saved: SavedRun, previous: SavedRun | null): void {
    const others = this.#inMemory.filter((each) => each !== previous);
    const isStored = this.#storeRecent(saved, previous);
    this.#inMemory = isStored ? others : [saved, ...others].slice(0, MAX_RECENT_COUNT);
  }

  #storeRecent(saved: SavedRun, previous: SavedRun | null): boolean {
    // Imported data may be confidential, so it must not outlive the tab.
    if (saved.run.disks !== undefined) return false;
    const browser = this.#storages?.browser;
    const encoded = browser === undefined ? null : encodeSavedRun(saved);
    if (browser === undefined || encoded === null) return false;
    const outdated = [encoded, previous && encodeSavedRun(previous)].map(contentOf);
    const others = this.#readRecent().filter((each) => !outdated.includes(contentOf(each)));
    const entries = [encoded, ...others].slice(0, MAX_RECENT_COUNT);
    // Drop the oldest runs until the list fits.
    for (; entries.length > 0; entries.pop()) {
      const text = JSON.stringify(entries);
      if (text.length <= MAX_RECENT_LENGTH && tryWrite(browser, RECENT_RUNS_KEY, text)) return true;
    }
    return false;
  }

  /** Read afresh each time, because other tabs write the list too. */
  #readRecent(): readonly unknown[] {
    const list = readJson(this.#storages?.browser, RECENT_RUNS_KEY);
    return Array.isArray(list) ? list : [];
  }
}

const contentOf = (entry: unknown): string =>
  JSON.stringify((entry as Partial<EncodedRun> | null)?.content ?? null);

/** Returns null for a missing or damaged value. */
function readJson(store: KeyValueStore | undefined, key: string): unknown {
  try {
    return JSON.parse(store?.getItem(key) ?? 'null');
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return null;
  }
}

/** Returns false if the storage is full. */
function tryWrite(store: KeyValueStore, key: string, text: string): boolean {
  try {
    store.setItem(key, text);
    return true;
  } catch (error) {
    if (!(error instanceof DOMException)) throw error;
    return false;
  }
}
