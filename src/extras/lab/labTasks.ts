/**
 * The methods that the page can call in a lab Worker through Comlink. Cancellable tasks are interleaved one slice at a
 * time, so a new task never waits for an old one to finish. The caller chooses the task ids.
 */

import type { ServerInside } from '../../core/ports/inside.ts';
import {
  type Continuation,
  simulateContinuations,
  type ContinuationQuery,
} from './continuations.ts';
import { type WriteTiming, measureWriteTimings, type WriteTimingQuery } from './writeTimings.ts';
import { type RunOutcome, simulateRunOutcome } from './outcome.ts';
import type { RunPosition } from './playback.ts';
import { findViolations } from './rules/findViolations.ts';
import type { Run } from '../../inspect/runs/run.ts';
import { playScenes } from './scenes/scenes.ts';
import { formatSharedRun, parseSharedRun } from './sharedRun.ts';
import { type ServerTreeComparison, TreeReader } from './treeComparison.ts';

type RunChange = Run | Pick<Run, 'commands'> | null;

export class LabTasks {
  readonly formatSharedRun = formatSharedRun;
  readonly parseSharedRun = parseSharedRun;
  readonly playScenes = playScenes;
  readonly findViolations = findViolations;
  readonly #defer: (task: () => void) => void;
  readonly #running = new Set<number>();
  #trees: TreeReader | null = null;

  /** `defer` must run its task after the messages that are already queued, so that a cancellation is seen. */
  constructor(defer: (task: () => void) => void) {
    this.#defer = defer;
  }

  continuations(
    id: number,
    query: ContinuationQuery,
    report: (continuation: Continuation) => void,
  ): Promise<void> {
    return this.#run(id, simulateContinuations(query), report);
  }

  writeTimings(
    id: number,
    query: WriteTimingQuery,
    report: (timing: WriteTiming) => void,
  ): Promise<void> {
    return this.#run(id, measureWriteTimings(query), report);
  }

  outcome(id: number, run: Run, report: (outcome: RunOutcome) => void): Promise<void> {
    return this.#run(id, simulateRunOutcome(run), report);
  }

  /**
   * Compares the servers' trees at `position`. `change` is what has changed since the previous
   * call: the whole run, only its commands, or null for nothing. Sending only the change avoids
   * copying and replaying the run.
   */
  treesAt(change: RunChange, position: RunPosition): ServerTreeComparison {
    return this.#readerAfter(change).at(position);
  }

  /** Returns the request queues of one server, or null if the server is down. `change` is as for {@link treesAt}. */
  insideAt(change: RunChange, position: RunPosition, sid: number): ServerInside | null {
    return this.#readerAfter(change).ensembleAt(position).inside(sid);
  }

  #readerAfter(change: RunChange): TreeReader {
    if (change !== null && 'setup' in change) this.#trees = new TreeReader(change);
    else if (change !== null) this.#trees?.setCommands(change.commands);
    if (this.#trees === null) throw new Error('The first call of treesAt needs a run.');
    return this.#trees;
  }

  /** Cancels a task. Its promise resolves before the next slice would run. */
  cancel(id: number): void {
    this.#running.delete(id);
  }

  /** `slices` yields null for a slice of work that produced no result. */
  async #run<Result>(
    id: number,
    slices: Generator<Result | null, void>,
    report: (result: Result) => void,
  ): Promise<void> {
    this.#running.add(id);
    try {
      for (;;) {
        await new Promise<void>((resolve) => this.#defer(resolve));
        if (!this.#running.has(id)) return;
        const { done, value } = slices.next();
        if (done === true) return;
        if (value !== null) report(value);
      }
    } finally {
      this.#running.delete(id);
    }
  }
}
