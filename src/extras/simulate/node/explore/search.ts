/** The search: a run without faults, then a run for each fault at each request. It reruns and groups the failures. */

import { availableParallelism } from 'node:os';
import { errorMessage } from '../../../../core/base/errors.ts';
import { nodeClock } from '../../../../platform/node/nodeClock.ts';
import { formatNumber } from '../../formatValue.ts';
import { failureKey } from './failureKey.ts';
import type { ExploreOptions } from './options.ts';
import {
  describeUnusableRun,
  emptyReport,
  type Failure,
  lastOutput,
  type Report,
} from './report.ts';
import { runOnce, type RunResult } from './run.ts';
import { MAX_CALL_COUNT } from './runLog.ts';
import {
  type AimedFault,
  FAULT_KINDS,
  formatReplay,
  planFaults,
  type PlannedFault,
} from './targets.ts';

const FIRST_TIMEOUT_MS = 120_000;
/**
 * Without `--timeout`, a run may take this many times as long as the first run, plus `RECOVERY_MS` to reconnect and
 * back off.
 */
const TIMEOUT_FACTOR = 3;
const RECOVERY_MS = 5_000;
const RERUN_COUNT = 2;
/**
 * How often a fault is tried before it counts as missed. Whether the command sends the targeted
 * request at all can depend on timing.
 */
const ATTEMPT_COUNT = 2;

export interface SearchListener {
  progress(text: string): void;
  /** Called for each new failure, after its reruns. */
  found(failure: Failure): void;
}

/**
 * Runs the search. An error or an interruption does not reject: the report names it, and keeps the failures found
 * before it.
 */
export function search(
  options: ExploreOptions,
  listener: SearchListener,
  signal: AbortSignal,
): Promise<Report> {
  return new Search(options, listener, signal).run();
}

class Search {
  readonly #options: ExploreOptions;
  readonly #listener: SearchListener;
  readonly #interrupt: AbortSignal;
  /** Stops the other jobs when one cannot continue. */
  readonly #stop = new AbortController();
  readonly #report = emptyReport();
  readonly #groups = new Map<string, Promise<Failure>>();
  /**
   * The path patterns that occurred in every run without a fault. Any other pattern contains
   * something random, and would not match in the next run. Such a request is identified without its
   * path, for example as "the session's second `create`".
   */
  #stablePatterns: ReadonlySet<string | null> | null = null;
  #control: Promise<unknown> | null = null;
  #timeoutMs: number;

  constructor(options: ExploreOptions, listener: SearchListener, interrupt: AbortSignal) {
    this.#options = options;
    this.#listener = listener;
    this.#interrupt = interrupt;
    this.#timeoutMs = options.timeoutMs ?? FIRST_TIMEOUT_MS;
  }

  async run(): Promise<Report> {
    const report = this.#report;
    const { replay } = this.#options;
    try {
      const plan = await this.#record();
      await (replay === null ? this.#tryAll(plan) : this.#replay(replay));
      return { ...report, outcome: report.failures.length > 0 ? 'failed' : 'passed' };
    } catch (error) {
      if (this.#interrupt.aborted) return { ...report, outcome: 'interrupted' };
      return { ...report, outcome: 'error', error: errorMessage(error) };
    }
  }

  async #record(): Promise<PlannedFault[]> {
    const { timeoutMs, jobs, faults } = this.#options;
    this.#listener.progress('Run 1: no faults');
    const first = await this.#execute(null);
    const { requests, isFull } = first.log;
    if (requests.length === 0) throw new Error(describeUnusableRun(first, true));
    if (isFull) {
      throw new Error(
        `The command reaches the limit of ${formatNumber(MAX_CALL_COUNT)} requests in a run. Explore a smaller test.`,
      );
    }
    const slowdown = Math.max(1, jobs / availableParallelism());
    this.#timeoutMs = timeoutMs ?? TIMEOUT_FACTOR * slowdown * first.commandMs + RECOVERY_MS;
    this.#report.runs = 1;
    this.#report.requests = requests.length;
    return planFaults(requests, faults);
  }

  async #replay(fault: AimedFault): Promise<void> {
    this.#report.faults.possible = 1;
    await this.#try(() => fault, 2, 2);
    if (this.#report.faults.injected > 0) return;
    throw new Error(
      'The command did not make the request that --replay names, so no fault was injected. Search again without --replay.',
    );
  }

  async #tryAll(plan: readonly PlannedFault[]): Promise<void> {
    const { faults } = this.#report;
    faults.possible = plan.length;
    faults.kindsOff = FAULT_KINDS.filter((kind) => !this.#options.faults.includes(kind));
    const chosen = plan.slice(0, this.#options.runs - 1);
    const queue = chosen.entries();
    const work = async (): Promise<void> => {
      for (const [index, planned] of queue)
        await this.#try(() => this.#aim(planned), index + 2, chosen.length + 1);
    };
    await Promise.all(
      Array.from({ length: this.#options.jobs }, () =>
        work().catch((error: unknown) => this.#stop.abort(error)),
      ),
    );
    this.#stop.signal.throwIfAborted();
    if (faults.injected > 0 || chosen.length === 0) return;
    throw new Error(
      'No fault could be injected, because the command did not repeat the requests of its first run. Does it cache its results, as go test and Gradle do?',
    );
  }

  #aim({ request: { byPath, byMethod }, ...fault }: PlannedFault): AimedFault {
    return { ...fault, target: this.#stablePatterns?.has(byPath.pattern) ? byPath : byMethod };
  }

  async #try(aim: () => AimedFault, run: number, runCount: number): Promise<void> {
    const report = this.#report;
    for (let attempt = 1; attempt <= ATTEMPT_COUNT; attempt++) {
      const fault = aim();
      const { kind, target } = fault;
      this.#listener.progress(
        `Run ${run} of ${runCount}: ${kind} at ${target.method} ${target.pattern ?? ''}`.trimEnd(),
      );
      const result = await this.#execute(fault);
      if (!result.isInjected) continue;
      if (result.exit !== 0) await this.#addFailure(fault, result, run);
      report.runs += 1;
      report.faults.injected += 1;
      report.faults.byKind[kind] = (report.faults.byKind[kind] ?? 0) + 1;
      return;
    }
    report.runs += 1;
    report.faults.missed += 1;
  }

  async #addFailure(fault: AimedFault, result: RunResult, run: number): Promise<void> {
    const key = failureKey(result);
    const group = this.#groups.get(key);
    if (group !== undefined) return void (await group).sameFailure.push(formatReplay(fault));
    const confirmed = this.#confirm(fault, result, run);
    this.#groups.set(key, confirmed);
    const failure = await confirmed;
    // If the failure did not repeat, do not merge later identical failures into it. A later fault
    // may cause the same failure reliably, and should then be reported separately.
    if (failure.repeated === 0) this.#groups.delete(key);
    this.#report.failures.push(failure);
    this.#listener.found(failure);
  }

  async #confirm(fault: AimedFault, result: RunResult, run: number): Promise<Failure> {
    this.#listener.progress(`Run ${run} failed; checking whether it repeats`);
    // Check once that the command still passes without a fault. If it fails on files that an earlier run left behind,
    // every fault would seem to be a cause.
    await (this.#control ??= this.#execute(null));
    let repeated = 0;
    for (let rerun = 0; rerun < RERUN_COUNT; rerun++) {
      if ((await this.#execute(fault)).exit === result.exit) repeated += 1;
    }
    const { exit, message, account } = result;
    const saved = await result.film.save(message, account).then(
      (film) => ({ film }),
      (error: unknown) => ({ film: null, filmError: errorMessage(error) }),
    );
    return {
      exit,
      message,
      run,
      repeated,
      reruns: RERUN_COUNT,
      account: account.map(({ text }) => text),
      output: lastOutput(result),
      replay: formatReplay(fault),
      sameFailure: [],
      ...saved,
    };
  }

  /** @throws Error if the command fails although no fault was injected */
  async #execute(fault: AimedFault | null): Promise<RunResult> {
    const startMs = nodeClock.now();
    const signal = AbortSignal.any([this.#interrupt, this.#stop.signal]);
    const result = await runOnce({
      options: this.#options,
      fault,
      timeoutMs: this.#timeoutMs,
      signal,
    });
    const { time } = this.#report;
    time.executions += 1;
    time.commandMs += Math.round(result.commandMs);
    time.overheadMs += Math.round(nodeClock.now() - startMs - result.commandMs);
    if (result.isInjected) return result;
    if (result.exit !== 0) throw new Error(describeUnusableRun(result, time.executions === 1));
    const patterns = result.log.requests.map(({ byPath }) => byPath.pattern);
    this.#stablePatterns = new Set(
      patterns.filter((each) => this.#stablePatterns?.has(each) ?? true),
    );
    return result;
  }
}
