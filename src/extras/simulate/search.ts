/** Searches for a schedule that makes a program fail, shrinks it, and records it. Runs in Node and in Workers. */

import { buildAccount, explainOrder } from './account.ts';
import { formatSummary } from './failureText.ts';
import { browserHost, type Host } from './host.ts';
import { resolveOptions, type Settings } from './options.ts';
import type { Program } from './program.ts';
import { formatReplay, formatScheduledFault } from './replay.ts';
import type {
  Progress,
  RecordedRun,
  Schedule,
  SearchResult,
  SimulateOptions,
  Summary,
} from './results.ts';
import { Run } from './run.ts';
import { DEFAULT_FAULT_KINDS, Schedules } from './schedules.ts';
import { findSource } from './sourceLines.ts';
import { StaleReads } from './staleReads.ts';
import type { Verdict } from './trace.ts';
import { isStuck, NONDETERMINISTIC, realIo } from './verdicts.ts';

/**
 * The search starts with the schedules that have a single fault. It tries all of them if they need
 * less than this fraction of the runs, and otherwise stops at `PARTIAL_SWEEP_SHARE`. The remaining
 * runs use random schedules, which find the bugs that need several faults.
 */
const WHOLE_SWEEP_SHARE = 0.9;
const PARTIAL_SWEEP_SHARE = 2 / 3;
/**
 * At most this fraction of the runs tries to cause a stale read, in which one client does not see
 * another client's write.
 */
const STALE_READ_SHARE = 0.3;
/**
 * How long to wait in real time after a run got stuck. If the program resumes meanwhile, it was waiting for something
 * outside the simulation.
 */
const IO_GRACE_MS = 50;

/**
 * Tries the program under many schedules, or under the one that `replay` names. A failure is part of the result. Rejects
 * if an option is invalid, if `replay` no longer fits the program, or if `signal` aborts.
 */
export async function search(
  program: Program,
  options: SimulateOptions = {},
  host: Host = browserHost,
): Promise<SearchResult> {
  return new Search(program, options, host).run();
}

/** Records one run, whether it fails or not: that of `replay`, or else the one of `seed` without faults. */
export async function recordRun(
  program: Program,
  options: SimulateOptions = {},
  host: Host = browserHost,
): Promise<RecordedRun> {
  const settings = resolveOptions(program, options);
  const schedule = settings.replay ?? { seed: settings.seed, faults: [] };
  return report(await new Run(settings, schedule, true).execute(program, host), program, host, 1);
}

class Search {
  readonly #program: Program;
  readonly #options: SimulateOptions;
  readonly #settings: Settings;
  readonly #host: Host;
  readonly #singleFaults = { tried: 0, total: 0 };
  readonly #faults = Object.fromEntries(DEFAULT_FAULT_KINDS.map((kind) => [kind, 0])) as {
    -readonly [Kind in keyof Summary['faults']]: number;
  };
  #runs = 0;
  #requests = 0;
  #virtualTimeMs = 0;

  constructor(program: Program, options: SimulateOptions, host: Host) {
    this.#settings = resolveOptions(program, options);
    this.#program = program;
    this.#options = options;
    this.#host = host;
  }

  async run(): Promise<SearchResult> {
    const { replay, seed, runs, faults } = this.#settings;
    if (replay !== null) return this.#replay(replay);
    const first = await this.#try({ seed, faults: [] }, 'noFaults');
    if (first.verdict !== null) return this.#failed(first);

    const schedules = new Schedules(first.trace.calls, this.#settings);
    const staleReads = new StaleReads(first.trace.calls, seed, schedules.usualDurationMs('lag'));
    const singleFaults = schedules.singleFaults();
    this.#singleFaults.total = singleFaults.length;
    const fits = singleFaults.length < runs * WHOLE_SWEEP_SHARE;
    const sweep = fits
      ? singleFaults
      : singleFaults.slice(0, Math.ceil((runs - 1) * PARTIAL_SWEEP_SHARE));
    for (const schedule of sweep) {
      this.#singleFaults.tried++;
      const run = await this.#try(schedule, 'singleFaults');
      if (run.verdict !== null) return this.#failed(run);
      staleReads.notePassed(run.trace);
    }
    const staleReadEnd = faults.includes('lag') ? this.#runs + runs * STALE_READ_SHARE : 0;
    for (let count = 0; this.#runs < runs; count++) {
      const staleRead = this.#runs < staleReadEnd ? staleReads.next() : null;
      const drawn = staleRead ?? schedules.next();
      // Give lists of children in descending order in every second run. Choosing at random would consume random
      // numbers and so change the later schedules. A program that sorts its lists should get the
      // same runs with and without this option.
      const isReversed = this.#settings.mayReverseChildren && count % 2 === 0;
      const schedule = isReversed ? ({ ...drawn, reverseChildren: true } as const) : drawn;
      const run = await this.#try(schedule, 'schedules');
      if (run.verdict !== null) return this.#failed(await this.#shrink(run, schedules));
      if (staleRead !== null) staleReads.notePassed(run.trace);
    }
    return { summary: this.#summary(false), failure: null };
  }

  async #replay(schedule: Schedule): Promise<SearchResult> {
    const run = await this.#try(schedule, 'schedules');
    if (run.verdict !== null) return this.#failed(run);
    const injected = injectedPart(run).faults;
    const unused = schedule.faults.find((fault) => !injected.includes(fault));
    if (unused === undefined) return { summary: this.#summary(false), failure: null };
    throw new Error(
      `The option replay no longer fits the program: the fault "${formatScheduledFault(unused)}" did not occur, so the run proves nothing. Remove the option to search again.`,
    );
  }

  #execute(schedule: Schedule, isRecorded = false): Promise<Run> {
    const { signal } = this.#options;
    if (signal?.aborted === true) throw signal.reason;
    return new Run(this.#settings, schedule, isRecorded).execute(this.#program, this.#host);
  }

  async #try(schedule: Schedule, phase: Progress['phase']): Promise<Run> {
    const run = await this.#execute(schedule);
    this.#runs++;
    this.#virtualTimeMs += run.time.nowMs;
    for (const { kind } of run.trace.calls) if (kind === 'request') this.#requests++;
    for (const { injected } of run.trace.faults) {
      this.#faults[injected.kind] = (this.#faults[injected.kind] ?? 0) + 1;
    }
    this.#reportProgress(phase);
    return run;
  }

  #reportProgress(phase: Progress['phase']): void {
    const { replay, runs } = this.#settings;
    this.#options.onProgress?.({ phase, run: this.#runs, runs: replay === null ? runs : 1 });
  }

  /**
   * Simplifies a failing schedule for as long as the run still fails in the same way. It tries the usual order of
   * lists, removing each fault, and giving each fault its usual duration.
   */
  async #shrink(failed: Run, schedules: Schedules): Promise<Run> {
    const schedule = injectedPart(failed);
    const { seed, faults, reverseChildren } = schedule;
    const simpler = [
      ...faults.map((_, index) => faults.toSpliced(index, 1)),
      ...faults.flatMap((fault, index) => {
        const durationMs = schedules.usualDurationMs(fault.kind);
        return durationMs === fault.durationMs
          ? []
          : [faults.with(index, { ...fault, durationMs })];
      }),
    ].map((fewer): Schedule => ({ ...schedule, faults: fewer }));
    for (const candidate of reverseChildren === true ? [{ seed, faults }, ...simpler] : simpler) {
      const run = await this.#execute(candidate);
      this.#reportProgress('shrinking');
      if (run.verdict?.kind === failed.verdict?.kind) return this.#shrink(run, schedules);
    }
    return failed;
  }

  async #failed(run: Run): Promise<SearchResult> {
    // Repeat the first run, which had no faults. If it fails now, the cause is state that earlier runs left behind,
    // and not the faults.
    const first = { seed: this.#settings.seed, faults: [] };
    const hasLeaked = this.#runs > 1 && (await this.#execute(first)).verdict !== null;
    const recorded = await this.#execute(hasLeaked ? first : injectedPart(run), true);
    const { failure } = await report(
      recorded,
      this.#program,
      this.#host,
      this.#runs,
      hasLeaked ? null : run.verdict,
    );
    return { summary: this.#summary(true), failure };
  }

  #summary(hasFailed: boolean): Summary {
    const { seed, replay } = this.#settings;
    const counts = {
      runs: this.#runs,
      seed: replay?.seed ?? seed,
      singleFaults: this.#singleFaults,
      faults: this.#faults,
      requests: this.#requests,
      virtualTimeMs: Math.round(this.#virtualTimeMs),
    };
    return { text: formatSummary(counts, hasFailed, replay !== null), ...counts };
  }
}

/** Returns the run's schedule without the faults that were never injected. */
function injectedPart({ schedule, trace }: Run): Schedule {
  const injected = new Set(trace.faults.map(({ scheduled }) => scheduled));
  return { ...schedule, faults: schedule.faults.filter((fault) => injected.has(fault)) };
}

/**
 * Builds the recording and the failure of a recorded run. `expected` is the verdict of the same schedule without
 * recording, or null if that passed. A different verdict means that the program is not deterministic.
 */
async function report(
  run: Run,
  program: Program,
  host: Host,
  number: number,
  expected?: Verdict | null,
): Promise<RecordedRun> {
  const { recorder, trace, settings, schedule } = run;
  if (recorder === null) throw new Error('the run was not recorded');
  const verdict = await finalVerdict(run, host, expected);
  if (verdict === null) return { recording: recorder.finish('A simulated run', []), failure: null };
  const { znodes, owners, endMs } = recorder;
  const dependsOnOrder =
    verdict === run.verdict && (await passesInAnotherOrder(run, program, host));
  const account = buildAccount({
    trace,
    verdict,
    znodes,
    owners,
    endMs,
    sourceFile: settings.sourceFile,
    ...(dependsOnOrder && { decisive: explainOrder(trace, verdict) }),
  });
  const { kind, message } = verdict;
  const recording = recorder.finish(message, account);
  const replay = formatReplay(schedule);
  return {
    recording,
    failure: { kind, message, run: number, schedule, dependsOnOrder, replay, account, recording },
  };
}

/** Repeats a failed run with sorted lists of znodes and, if it had reversed them, in the servers' order. */
async function passesInAnotherOrder(run: Run, program: Program, host: Host): Promise<boolean> {
  if (run.trace.unsortedLists.length === 0) return false;
  for (const order of ['ascending', 'server'] as const) {
    if (order === run.listOrder) continue;
    const other = await new Run(run.settings, run.schedule, false, order).execute(program, host);
    if (other.verdict === null) return true;
  }
  return false;
}

/**
 * Returns the run's verdict, unless the run cannot be trusted. If the program used real I/O or is not deterministic,
 * the verdict says that instead.
 */
async function finalVerdict(
  run: Run,
  host: Host,
  expected?: Verdict | null,
): Promise<Verdict | null> {
  const { verdict } = run;
  const other = { ...run.moment(), client: null, error: null };
  const differs =
    expected !== undefined &&
    (verdict?.kind !== expected?.kind || verdict?.timeMs !== expected?.timeMs);
  if (differs || (verdict !== null && isStuck(verdict))) {
    const io = run.realIo.find(({ site }) => findSource(site, null) !== null);
    if (io !== undefined) return { ...other, kind: 'io', message: realIo(io.what), error: io.site };
    await host.wait(IO_GRACE_MS);
    if (run.hasResumed) return { ...other, kind: 'io', message: realIo(null) };
  }
  return differs ? { ...other, kind: 'nondeterministic', message: NONDETERMINISTIC } : verdict;
}
