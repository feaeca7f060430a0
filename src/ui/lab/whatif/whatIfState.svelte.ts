/** The questions about other futures of the run, and the answers so far. */

import { proxy, type Remote } from 'comlink';
import { SvelteMap } from 'svelte/reactivity';
import type { Branches } from '../../../lab/branches.ts';
import { type DurabilityCurves, computeDurabilityCurves } from '../../../lab/curves.ts';
import type { Future, FuturesQuery } from '../../../lab/futures.ts';
import type { LabTasks } from '../../../lab/labTasks.ts';
import type { WriteTiming, WriteTimingQuery } from '../../../lab/noReturn.ts';
import type { RunOutcome } from '../../../lab/outcome.ts';
import type { Run } from '../../../lab/runText.ts';
import type { OwnWorker } from '../../scheduling/ownWorker.ts';

type WhatIfWorker = OwnWorker<LabTasks>;

/** The parts of an answer. The previous answer's parts stay until the first new one arrives, so that nothing flickers. */
class Answer<Part> {
  parts: readonly Part[] = $state.raw([]);
  /** The question's id; null without a question. */
  id: number | null = null;
  #isNew = true;

  begin(id: number): void {
    this.id = id;
    this.#isNew = true;
  }

  /** Ignores the parts of an earlier question, which may still be in transit. */
  take(id: number, part: Part): void {
    if (id !== this.id) return;
    this.parts = this.#isNew ? [part] : [...this.parts, part];
    this.#isNew = false;
  }
}

export class WhatIfState {
  readonly #start: () => WhatIfWorker;
  /** Started by the first question. */
  #worker: WhatIfWorker | null = null;
  #askedCount = 0;
  readonly #futures = new Answer<Future>();
  readonly #fates = new Answer<WriteTiming>();
  /** The runs whose outcomes were asked for, with the ids of the questions. */
  #runs: readonly { readonly id: number; readonly run: Run }[] = [];
  readonly #outcomes = new SvelteMap<Run, RunOutcome>();
  /** Why the last question has no answer, in words. */
  problem: string | null = $state(null);

  constructor(start: () => WhatIfWorker) {
    this.#start = start;
  }

  get futures(): readonly Future[] {
    return this.#futures.parts;
  }

  readonly curves: DurabilityCurves | null = $derived(
    this.#fates.parts.length === 0 ? null : computeDurabilityCurves(this.#fates.parts),
  );

  /** Null until it is known. */
  outcomeOf(run: Run): RunOutcome | null {
    return this.#outcomes.get(run) ?? null;
  }

  /** Replaces the previous question about futures. */
  askFutures(question: FuturesQuery): void {
    this.#drop(this.#futures.id);
    this.#futures.begin(
      this.#ask((tasks, id) =>
        tasks.futures(
          id,
          question,
          proxy((future: Future) => this.#futures.take(id, future)),
        ),
      ),
    );
  }

  askNoReturn(question: WriteTimingQuery): void {
    this.#drop(this.#fates.id);
    this.#fates.begin(
      this.#ask((tasks, id) =>
        tasks.writeTimings(
          id,
          question,
          proxy((fate: WriteTiming) => this.#fates.take(id, fate)),
        ),
      ),
    );
  }

  /** Asks for the outcomes of all branches that have none yet, and forgets those of other runs. */
  askOutcomes({ all }: Branches): void {
    const isBranch = (run: Run): boolean => all.some((branch) => branch.run === run);
    for (const { id, run } of this.#runs.filter((asked) => !isBranch(asked.run))) {
      this.#drop(id);
      this.#outcomes.delete(run);
    }
    this.#runs = all.map(
      ({ run }) =>
        this.#runs.find((asked) => asked.run === run) ?? {
          id: this.#askOutcome(run),
          run,
        },
    );
  }

  #askOutcome(run: Run): number {
    return this.#ask((tasks, id) => {
      const take = (outcome: RunOutcome): void => {
        if (this.#runs.some((asked) => asked.id === id)) this.#outcomes.set(run, outcome);
      };
      return tasks.outcome(id, run, proxy(take));
    });
  }

  /** Returns the id of the new task. */
  #ask(call: (tasks: Remote<LabTasks>, id: number) => Promise<void>): number {
    this.problem = null;
    const id = ++this.#askedCount;
    this.#worker ??= this.#start();
    this.#worker.answer(call(this.#worker.remote, id)).catch((error: unknown) => {
      this.problem = String(error);
    });
    return id;
  }

  #drop(id: number | null): void {
    if (id !== null) void this.#worker?.remote.cancel(id);
  }
}
