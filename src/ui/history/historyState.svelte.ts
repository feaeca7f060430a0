/** The state of the history view. It holds a server's history in a Worker and the shown moment, and follows the log. */

import { proxy, type Remote } from 'comlink';
import { errorMessage } from '../../core/base/errors.ts';
import type { HistoryReport, TreeHistory } from '../../inspect/data/treeHistory.ts';
import type { Admin } from '../../room/membership/admin.ts';
import { zxidToString } from '../../core/wire/ids.ts';
import { tellDeed } from '../state/deeds.ts';
import { OwnWorker } from '../scheduling/ownWorker.ts';
import { pacedLooks } from '../scheduling/pacedLooks.ts';
import { isCancelled, WorkState } from '../scheduling/work.svelte.ts';
import type { HistoryWorker, ReadingStep } from './historyWorker.ts';
import { PastTree } from './pastTree.svelte.ts';

/** The progress at which each of the two steps of opening starts, in percent. */
const STEP_STARTS: Readonly<Record<ReadingStep, number>> = { reading: 0, applying: 50 };
const STEP_PERCENT = 50;

export class HistoryState {
  report: HistoryReport | null = $state.raw(null);
  history: Remote<TreeHistory> | null = $state.raw(null);
  /** The number of committed transactions; null without a leader to confirm it. */
  committed: number | null = $state(null);
  /** Whether the view moves on to each newly committed transaction. */
  following = $state(true);
  problem: string | null = $state(null);
  /** The user has cancelled the reading. */
  cancelled = $state(false);
  readonly work = new WorkState();
  readonly tree = new PastTree((error) => this.#fail(error));
  readonly #server: Admin;
  readonly #makeWorker: () => Worker;
  #worker: OwnWorker<HistoryWorker> | null = null;
  #stops: (() => void)[] = [];

  constructor(server: Admin, makeWorker: () => Worker) {
    this.#server = server;
    this.#makeWorker = makeWorker;
  }

  /** Reads the whole log and then follows it. Closes the history that was open before. */
  async open(): Promise<void> {
    this.close();
    const worker = new OwnWorker<HistoryWorker>(this.#makeWorker);
    this.#worker = worker;
    try {
      const report = await this.work.run('Reading the log', 100, ({ signal, progress }) => {
        const report = (step: ReadingStep, done: number, total: number): void => {
          const part = total === 0 ? 1 : done / total;
          progress(Math.floor(STEP_STARTS[step] + STEP_PERCENT * part), 100);
        };
        const { databaseName } = this.#server.directory;
        return worker.answer(worker.remote.open(databaseName, proxy(report)), signal);
      });
      await this.#use(worker, report);
      this.following = true;
      await this.#followCommits();
      this.#stops = [
        pacedLooks(() => this.#look(worker), true),
        this.#server.onChange(() => void this.#followCommits()),
      ];
    } catch (error) {
      if (this.#worker === worker) this.#fail(error);
    }
  }

  close(): void {
    this.work.cancel();
    for (const stop of this.#stops.splice(0)) stop();
    this.#worker?.end();
    this.#worker = null;
    this.history = null;
    this.report = null;
    this.problem = null;
    this.cancelled = false;
  }

  /** Shows this moment and stops following. */
  async goTo(moment: number): Promise<void> {
    this.following = false;
    await this.tree.show(this.#within(moment));
    if (moment < this.#newest) tellDeed({ type: 'lookedBack' });
  }

  /** Shows the transaction with this zxid, or the last one before it. */
  async goToZxid(zxid: string): Promise<void> {
    const { history } = this;
    if (history !== null) await this.goTo(await history.momentOf(zxid));
  }

  async follow(following: boolean): Promise<void> {
    this.following = following;
    if (following) await this.tree.show(this.#newest);
  }

  get #newest(): number {
    return this.committed ?? this.report?.txnCount ?? 0;
  }

  #within(moment: number): number {
    return Math.min(Math.max(0, moment), this.report?.txnCount ?? 0);
  }

  /** Reads what was written since. If the log was replaced, shows the moment with the same zxid in the new one. */
  async #look(worker: OwnWorker<HistoryWorker>): Promise<void> {
    try {
      const { report, isReplaced } = await worker.answer(worker.remote.refresh());
      if (isReplaced) {
        const zxid = this.tree.page?.zxid ?? '0x0';
        await this.#use(worker, report);
        if (!this.following) await this.goToZxid(zxid);
      } else if (report.lastZxid !== this.report?.lastZxid) {
        this.report = report;
        // The transactions listed after the shown one may have changed.
        if (!this.following) await this.tree.show(this.tree.moment);
      }
      this.problem = null;
      await this.#followCommits();
    } catch (error) {
      // Often a server was just changing its files. The next look then succeeds.
      if (this.#worker === worker) this.problem = errorMessage(error);
    }
  }

  async #use(worker: OwnWorker<HistoryWorker>, report: HistoryReport): Promise<void> {
    const history = await worker.answer(worker.remote.history());
    this.report = report;
    this.history = history;
    this.tree.use(history);
  }

  async #followCommits(): Promise<void> {
    const { history } = this;
    if (history === null) return;
    const { serving, zxid } = this.#server.status();
    const committed = serving ? await history.momentOf(zxidToString(zxid)) : null;
    if (history !== this.history) return;
    this.committed = committed;
    if (this.following && this.tree.page?.moment !== this.#newest) {
      await this.tree.show(this.#newest);
    }
  }

  #fail(error: unknown): void {
    this.close();
    if (isCancelled(error)) this.cancelled = true;
    else this.problem = errorMessage(error);
  }
}
