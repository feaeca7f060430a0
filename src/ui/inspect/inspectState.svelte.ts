/** The state of the inspector page. The data stays in a Worker, and only the visible part is fetched. */

import { proxy, type Remote, transfer } from 'comlink';
import { errorMessage } from '../../core/base/errors.ts';
import type { NamedBytes } from '../../inspect/data/dataFiles.ts';
import type { InspectedTreeView } from '../../inspect/data/inspectedTree.ts';
import type { InspectionReport, TxnDetail } from '../../inspect/data/inspection.ts';
import type { HistoryReport, TreeHistory } from '../../inspect/data/treeHistory.ts';
import type { TxnRow } from '../../inspect/data/txnRow.ts';
import { PastTree } from '../history/pastTree.svelte.ts';
import { OwnWorker } from '../scheduling/ownWorker.ts';
import { isCancelled, WorkState } from '../scheduling/work.svelte.ts';
import type { LabFile } from '../storage/labFile.ts';
import type { InspectWorker, OpeningStep } from './inspectWorker.ts';

export type Phase =
  | { readonly kind: 'empty' }
  | { readonly kind: 'reading' }
  | { readonly kind: 'choosing'; readonly folders: readonly string[] }
  | { readonly kind: 'open'; readonly report: InspectionReport }
  | { readonly kind: 'cancelled' }
  | { readonly kind: 'failed'; readonly reason: string };

/** Rows fetched before and after the visible ones, so that short scrolling needs no request. */
const EXTRA_ROW_COUNT = 30;
const STEPS: readonly OpeningStep[] = ['reading', 'verifying', 'applying'];

export class InspectState {
  phase: Phase = $state.raw({ kind: 'empty' });
  readonly work = new WorkState();

  // The table of transactions.
  shownCount = $state(0);
  rows: readonly TxnRow[] = $state.raw([]);
  rowsFrom = $state(0);
  detail: TxnDetail | null = $state.raw(null);

  /** The tree at the shown moment. */
  readonly tree = new PastTree<InspectedTreeView>((error) => this.#failTree(error));
  /** The changes of each node, with the sessions that made them. */
  history: { readonly of: Remote<TreeHistory>; readonly report: HistoryReport } | null =
    $state.raw(null);

  #worker: OwnWorker<InspectWorker> | null = null;
  readonly #makeWorker: () => Worker;

  constructor(makeWorker: () => Worker) {
    this.#makeWorker = makeWorker;
  }

  /** Closes the open directory, or cancels reading one. */
  close(): void {
    const worker = this.#worker;
    this.#worker = null;
    this.work.cancel();
    worker?.end();
    this.history = null;
    this.phase = { kind: 'empty' };
  }

  /** `reading` rejects if the browser refuses to read a file. */
  async read(reading: Promise<readonly NamedBytes[]>): Promise<void> {
    this.close();
    const worker = new OwnWorker<InspectWorker>(this.#makeWorker);
    this.#worker = worker;
    await this.#attempt(worker, async () => {
      this.phase = { kind: 'reading' };
      const files = await reading;
      // Other files may have been chosen in the meantime.
      if (worker !== this.#worker) return;
      const buffers = files.map(({ bytes }) => bytes.buffer);
      const folders = await this.work.run(`Reading ${named(files)}`, null, ({ signal }) =>
        worker.answer(worker.remote.receive(transfer([...files], buffers)), signal),
      );
      if (folders.length > 1) this.phase = { kind: 'choosing', folders };
      else await this.#open(worker, 0);
    });
  }

  async choose(index: number): Promise<void> {
    const worker = this.#worker;
    if (worker !== null) await this.#attempt(worker, () => this.#open(worker, index));
  }

  /** The data of all servers found, for the lab. */
  async takeForLab(): Promise<LabFile> {
    const worker = this.#worker;
    const taken = worker === null ? null : await worker.answer(worker.remote.takeForLab());
    if (taken !== null) return taken;
    throw new Error(
      'These directories are from different times: one has only data that the others lack. Take one server’s directory alone.',
    );
  }

  async filter(text: string, types: readonly string[] | null): Promise<void> {
    await this.#ask(async (worker) => {
      this.shownCount = await worker.answer(worker.remote.filter({ text, types }));
      await this.showRows(0, EXTRA_ROW_COUNT);
    });
  }

  /** Fetches these rows and some around them. */
  async showRows(from: number, count: number): Promise<void> {
    await this.#ask(async (worker) => {
      const first = Math.max(0, from - EXTRA_ROW_COUNT);
      this.rows = await worker.answer(worker.remote.rows(first, count + 2 * EXTRA_ROW_COUNT));
      this.rowsFrom = first;
    });
  }

  async pick(row: TxnRow): Promise<void> {
    await this.#ask(async (worker) => {
      this.detail = await worker.answer(worker.remote.detail(row.index));
    });
    const [path] = row.paths;
    if (path !== undefined) await this.tree.reveal(path);
    await this.tree.show(row.index + 1);
  }

  /** Shows the tree after this transaction. */
  async showZxid(zxid: string): Promise<void> {
    await this.#ask(async (worker) =>
      this.tree.show(await worker.answer(worker.remote.momentOf(zxid))),
    );
  }

  async #open(worker: OwnWorker<InspectWorker>, index: number): Promise<void> {
    this.phase = { kind: 'reading' };
    const { report, history } = await this.work.run(
      'Checking every transaction',
      100,
      ({ signal, progress }) => {
        const report = (step: OpeningStep, done: number, total: number): void => {
          const part = total === 0 ? 1 : done / total;
          progress(Math.floor((100 * (STEPS.indexOf(step) + part)) / STEPS.length), 100);
        };
        return worker.answer(worker.remote.open(index, proxy(report)), signal);
      },
    );
    this.history = { of: await worker.answer(worker.remote.history()), report: history };
    this.tree.use(worker.remote);
    this.detail = null;
    this.shownCount = report.txnCount;
    this.phase = { kind: 'open', report };
    await this.showRows(0, EXTRA_ROW_COUNT);
    await this.tree.show(report.txnCount);
  }

  async #ask(task: (worker: OwnWorker<InspectWorker>) => Promise<void>): Promise<void> {
    const worker = this.#worker;
    if (worker !== null) await this.#attempt(worker, () => task(worker));
  }

  /** Ignores errors of a Worker that the page no longer uses. */
  async #attempt(worker: OwnWorker<InspectWorker>, task: () => Promise<void>): Promise<void> {
    try {
      await task();
    } catch (error) {
      if (worker === this.#worker) this.#fail(error);
    }
  }

  /** Ignores errors after the directory was closed. */
  #failTree(error: unknown): void {
    if (this.#worker !== null) this.#fail(error);
  }

  #fail(error: unknown): void {
    this.close();
    this.phase = isCancelled(error)
      ? { kind: 'cancelled' }
      : { kind: 'failed', reason: errorMessage(error) };
  }
}

const named = (files: readonly NamedBytes[]): string =>
  files.length === 1 ? (files[0]?.path ?? '') : `${files.length} files`;
