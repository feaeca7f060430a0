/** The history view's Worker. It reads a running server's directory and holds its history. */

import { expose, proxy, type ProxyMarked } from 'comlink';
import { StoredDirectory } from '../../../platform/browser/disk/storedDirectory.ts';
import { type FileSet, groupFilesByServer } from '../../../inspect/data/dataFiles.ts';
import {
  type HistoryProgress,
  type HistoryReport,
  TreeHistory,
} from '../../../inspect/data/treeHistory.ts';

export type ReadingStep = 'reading' | 'applying';
type StepProgress = (step: ReadingStep, doneCount: number, totalCount: number) => void;

interface RefreshResult {
  readonly report: HistoryReport;
  /** The log was replaced and does not continue the known history, so earlier positions are invalid. */
  readonly isReplaced: boolean;
}

export class HistoryWorker {
  #directory: StoredDirectory | null = null;
  #history: TreeHistory | null = null;

  /** @throws Error if the directory cannot be read */
  async open(databaseName: string, progress: StepProgress): Promise<HistoryReport> {
    this.#directory = new StoredDirectory(databaseName);
    const files = await this.#read((done, total) => progress('reading', done, total));
    this.#history = new TreeHistory(files, (done, total) => progress('applying', done, total));
    return this.#history.report();
  }

  /** Must be requested again after the history was replaced. */
  history(): TreeHistory & ProxyMarked {
    return proxy(this.#opened);
  }

  /** Reads what was written since the last time. */
  async refresh(): Promise<RefreshResult> {
    const files = await this.#read();
    const isReplaced = !this.#opened.extend(files);
    if (isReplaced) this.#history = new TreeHistory(files);
    return { report: this.#opened.report(), isReplaced };
  }

  async #read(progress?: HistoryProgress): Promise<FileSet> {
    if (this.#directory === null) throw new Error('No directory is open.');
    const [set] = groupFilesByServer(await this.#directory.read(progress));
    return set ?? NO_FILES;
  }

  get #opened(): TreeHistory {
    if (this.#history === null) throw new Error('No history is open.');
    return this.#history;
  }
}

const NO_FILES: FileSet = { folder: '', logs: [], snapshots: [], old: [], epochs: [], unknown: [] };

expose(new HistoryWorker());
