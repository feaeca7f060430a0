/** Runs the "What if?" simulations in a Worker, and collects their results as they arrive. */

import { proxy, type Remote } from 'comlink';
import { untrack } from 'svelte';
import { SvelteMap } from 'svelte/reactivity';
import { errorMessage } from '../../../../../core/base/errors.ts';
import { computeDurabilityCurves } from '../../../durabilityCurves.ts';
import { chooseContinuationCount } from '../../../continuationCount.ts';
import type { Continuation, ContinuationFault } from '../../../continuations.ts';
import type { LabTasks } from '../../../labTasks.ts';
import type { WriteTiming } from '../../../writeTimings.ts';
import type { RunOutcome } from '../../../outcome.ts';
import type { Run } from '../../../../../inspect/runs/run.ts';
import { findLastWriteIndex } from '../../../scriptWrites.ts';
import type { HeadlineMessage } from '../../../../../events/narration/index.ts';
import type { LabState } from '../labState.svelte.ts';
import type { LabWorker } from '../startLabWorker.ts';
import { describeContinuations, questionText } from './whatIfText.ts';

/** Dragging the timeline passes many moments. Only the one where it stops is simulated. */
const DEBOUNCE_MS = 250;
/**
 * Each branch's outcome needs a replay of its whole run. So only this many of the newest branches are simulated, plus
 * the branch on screen.
 */
const MAX_SIMULATED_BRANCH_COUNT = 12;

type Task<Result> = (
  tasks: Remote<LabTasks>,
  id: number,
  report: (result: Result) => void,
) => Promise<void>;

/** `simulateContinuations`, `simulateLastWrite` and `simulateBranches` are effects: each returns its clean-up. */
export class WhatIfState {
  fault: ContinuationFault = $state('leaderCrashes');
  /** The continuations of the moment shown that have been simulated so far. */
  continuations: readonly Continuation[] = $state.raw([]);
  error: string | null = $state(null);
  #timings: readonly WriteTiming[] = $state.raw([]);
  readonly curves = $derived(
    this.#timings.length === 0 ? null : computeDurabilityCurves(this.#timings),
  );
  /** How each branch ends. */
  readonly outcomes = new SvelteMap<Run, RunOutcome>();

  readonly #lab: LabState;
  readonly #startWorker: () => LabWorker;
  #worker: LabWorker | null = null;
  #taskCount = 0;

  constructor(lab: LabState, startWorker: () => LabWorker) {
    this.#lab = lab;
    this.#startWorker = startWorker;
  }

  /** Identifies the moment to continue from, or is null during playback. A string, so that it compares by value. */
  readonly #moment = $derived.by(() =>
    this.#lab.cluster.playhead.isPlaying ? null : JSON.stringify(this.#lab.position),
  );
  readonly #writeIndex = $derived.by(() => findLastWriteIndex(this.#lab.run, this.#lab.position));

  /** The runs of the branches whose outcome is wanted. */
  get comparedRuns(): readonly Run[] {
    const { all, current } = this.#lab.branches;
    const first = all.length - MAX_SIMULATED_BRANCH_COUNT;
    return all.filter(({ id }, index) => index >= first || id === current).map(({ run }) => run);
  }

  get isPaused(): boolean {
    return this.#moment !== null;
  }

  /** How many continuations are simulated for the moment shown. */
  get continuationCount(): number {
    return chooseContinuationCount(this.fault, this.#lab.position.eventCount);
  }

  /** The latest write before the moment shown. */
  get write(): Run['commands'][number] | null {
    return this.#lab.run.commands[this.#writeIndex ?? -1] ?? null;
  }

  get message(): HeadlineMessage | null {
    if (!this.isPaused || this.error !== null) return null;
    const { continuations, continuationCount } = this;
    return {
      title: questionText(
        this.fault,
        this.#lab.cluster.servers.filter(({ standing }) => standing === 'voter').length,
      ),
      detail:
        continuations.length < continuationCount
          ? `Simulating ${continuationCount} runs…`
          : describeContinuations(continuations),
    };
  }

  simulateContinuations(): (() => void) | undefined {
    const { run } = this.#lab;
    const { fault } = this;
    if (this.#moment === null) return undefined;
    const cancel = this.#schedule<Continuation>(
      (tasks, id, report) => {
        const query = { run, position: this.#lab.position, fault, count: this.continuationCount };
        return tasks.continuations(id, query, report);
      },
      (continuation) => (this.continuations = [...this.continuations, continuation]),
    );
    return () => {
      cancel();
      this.continuations = [];
    };
  }

  simulateLastWrite(): (() => void) | undefined {
    const { run } = this.#lab;
    const at = this.#writeIndex;
    if (at === null) return undefined;
    const cancel = this.#schedule<WriteTiming>(
      (tasks, id, report) => {
        const eventCount = Math.min(this.write?.eventCount ?? 0, this.#lab.position.eventCount);
        const count = chooseContinuationCount('nothing', eventCount);
        return tasks.writeTimings(id, { run, at, count }, report);
      },
      (timing) => (this.#timings = [...this.#timings, timing]),
    );
    return () => {
      cancel();
      this.#timings = [];
    };
  }

  simulateBranches(): () => void {
    const runs = this.#lab.branches.all.map(({ run }) => run);
    const compared = this.comparedRuns;
    const cancels = untrack(() => {
      for (const run of this.outcomes.keys()) if (!runs.includes(run)) this.outcomes.delete(run);
      const unknown = runs.length > 1 ? compared.filter((run) => !this.outcomes.has(run)) : [];
      return unknown.map((run) =>
        this.#schedule<RunOutcome>(
          (tasks, id, report) => tasks.outcome(id, run, report),
          (outcome) => this.outcomes.set(run, outcome),
        ),
      );
    });
    return () => cancels.forEach((cancel) => cancel());
  }

  /** Starts a task after a delay. Returns a function that cancels it and ignores results still in transit. */
  #schedule<Result>(task: Task<Result>, collect: (result: Result) => void): () => void {
    const id = ++this.#taskCount;
    let isCancelled = false;
    const report = proxy((result: Result) => {
      if (!isCancelled) collect(result);
    });
    const timer = setTimeout(() => {
      this.error = null;
      this.#worker ??= this.#startWorker();
      this.#worker.answer(task(this.#worker.remote, id, report)).catch((error: unknown) => {
        if (!isCancelled) this.error = errorMessage(error);
      });
    }, DEBOUNCE_MS);
    return () => {
      isCancelled = true;
      clearTimeout(timer);
      void this.#worker?.remote.cancel(id);
    };
  }
}
