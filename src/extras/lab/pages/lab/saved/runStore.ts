/**
 * Stores this tab's run, so that it survives a reload, and the browser's recent runs. Storage may be forbidden, full or
 * damaged. Recent runs that it cannot hold are kept in memory instead.
 */

import { tryParseJson } from '../../../../../core/base/json.ts';
import { type Area, storedText, type StoredValue } from '../../../../../ui/base/util/siteData.ts';
import { decodeSavedRun, type EncodedRun, encodeSavedRun, type SavedRun } from './savedRun.ts';

export const CURRENT_RUN_KEY = 'tabkeeper.lab.v1.current';
export const RECENT_RUNS_KEY = 'tabkeeper.lab.v1.recent';
export const MAX_RECENT_COUNT = 10;
/** Maximum length of the stored list, in characters. The limit leaves most of local storage for rooms. */
export const MAX_RECENT_LENGTH = 500_000;

export interface Storages {
  readonly tab: Area;
  readonly browser: Area;
}

export class RunStore {
  readonly #current: StoredValue<string> | null;
  readonly #recent: StoredValue<string> | null;
  /** Newest first. */
  #inMemory: readonly SavedRun[] = [];

  /** Pass null if the page must not use storage. */
  constructor(storages: Storages | null) {
    this.#current = storages && storedText(CURRENT_RUN_KEY, storages.tab);
    this.#recent = storages && storedText(RECENT_RUNS_KEY, storages.browser);
  }

  loadCurrent(): SavedRun | null {
    return decodeSavedRun(tryParseJson(this.#current?.read() ?? ''));
  }

  /** Returns false if the run will not survive a reload. */
  saveCurrent(saved: SavedRun): boolean {
    if (this.#current === null) return false;
    const encoded = encodeSavedRun(saved);
    if (encoded !== null && this.#current.write(JSON.stringify(encoded))) return true;
    // The new run could not be stored. Remove the stored one, or a reload would bring back that older run.
    this.clearCurrent();
    return false;
  }

  clearCurrent(): void {
    this.#current?.write(null);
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
    const encoded = this.#recent && encodeSavedRun(saved);
    if (this.#recent === null || encoded === null) return false;
    const outdated = [encoded, previous && encodeSavedRun(previous)].map(contentOf);
    const others = this.#readRecent().filter((each) => !outdated.includes(contentOf(each)));
    const entries = [encoded, ...others].slice(0, MAX_RECENT_COUNT);
    // Drop the oldest runs until the list fits.
    for (; entries.length > 0; entries.pop()) {
      const text = JSON.stringify(entries);
      if (text.length <= MAX_RECENT_LENGTH && this.#recent.write(text)) return true;
    }
    return false;
  }

  /** Read afresh each time, because other tabs write the list too. */
  #readRecent(): readonly unknown[] {
    const list = tryParseJson(this.#recent?.read() ?? '');
    return Array.isArray(list) ? list : [];
  }
}

const contentOf = (entry: unknown): string =>
  JSON.stringify((entry as Partial<EncodedRun> | null)?.content ?? null);
