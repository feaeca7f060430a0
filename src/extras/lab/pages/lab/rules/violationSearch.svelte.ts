/**
 * Searches for another run in which a client observes a violation only if a rule is turned off. Each
 * candidate is played first without the rule, then with it.
 */

import type { Rule } from '../../../rules/rules.ts';
import { generateRuleVariation } from '../../../rules/variations.ts';
import type { Run } from '../../../../../inspect/runs/run.ts';
import { errorMessage } from '../../../../../core/base/errors.ts';
import type { LabWorker } from '../startLabWorker.ts';

/** At least one candidate in ten causes a violation, so this limit is rarely reached. */
const MAX_TRIED_COUNT = 200;

/** `failed` means that the run could not be played to its end. */
type Outcome = 'violation' | 'clean' | 'failed';

export class ViolationSearch {
  readonly #start: () => LabWorker;
  #worker: LabWorker | null = $state.raw(null);
  /** Candidates that were played in this search. */
  triedCount = $state(0);
  /** Why the last search ended without a run. */
  error: string | null = $state(null);
  /** Numbers the candidates, so that each search continues where the last one ended. */
  #number = 0;

  constructor(start: () => LabWorker) {
    this.#start = start;
  }

  get isSearching(): boolean {
    return this.#worker !== null;
  }

  /** Starts a search, and stops any earlier one. `found` is called with the failing run, in which the rule is off. */
  search(rule: Rule, found: (run: Run) => void): void {
    this.stop();
    this.triedCount = 0;
    const worker = this.#start();
    this.#worker = worker;
    const finish = (result: Run | string): void => {
      if (this.#worker !== worker) return;
      this.stop();
      if (typeof result === 'string') this.error = result;
      else found(result);
    };
    this.#find(worker, rule).then(
      (run) => finish(run ?? `None of ${MAX_TRIED_COUNT} other runs failed without this rule.`),
      (error: unknown) => finish(errorMessage(error)),
    );
  }

  stop(): void {
    this.#worker?.end();
    this.#worker = null;
    this.error = null;
  }

  async #find(worker: LabWorker, rule: Rule): Promise<Run | null> {
    while (this.triedCount < MAX_TRIED_COUNT) {
      this.triedCount++;
      const run = generateRuleVariation(rule, ++this.#number);
      if ((await play(worker, run)) !== 'violation') continue;
      const withRule = { ...run, setup: { ...run.setup, withoutRule: null } };
      if ((await play(worker, withRule)) === 'clean') return run;
    }
    return null;
  }
}

function play(worker: LabWorker, run: Run): Promise<Outcome> {
  const outcome = worker.remote.findViolations(run).then(
    (violations): Outcome => (violations.length > 0 ? 'violation' : 'clean'),
    // This rejection is expected at times: with a rule off, a server can fail one of its own assertions.
    (): Outcome => 'failed',
  );
  return worker.answer(outcome);
}
