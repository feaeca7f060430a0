/**
 * Searches for another run in which a client observes a violation only if a rule is turned off. Each
 * candidate is played first without the rule, then with it.
 */

import type { LabTasks } from '../../../lab/labTasks.ts';
import type { Rule } from '../../../lab/rules/rules.ts';
import { generateRuleVariation } from '../../../lab/rules/variations.ts';
import type { Run } from '../../../lab/runText.ts';
import type { OwnWorker } from '../../scheduling/ownWorker.ts';

/** At least one candidate in ten causes a violation, so this limit is rarely reached. */
const MAX_TRIED_COUNT = 200;

/** `failed` means that the run could not be played to its end. */
type Outcome = 'violation' | 'clean' | 'failed';

type SearchWorker = OwnWorker<LabTasks>;

export class ViolationSearch {
  readonly #start: () => SearchWorker;
  #worker: SearchWorker | null = $state.raw(null);
  /** Candidates that were played in this search. */
  triedCount = $state(0);
  /** The last search has found nothing. */
  hasFailed = $state(false);
  /** So that each search goes on where the last one ended. */
  #number = 0;

  constructor(start: () => SearchWorker) {
    this.#start = start;
  }

  get isSearching(): boolean {
    return this.#worker !== null;
  }

  /** `found` gets a run without the rule. Ends any earlier search. */
  search(rule: Rule, found: (run: Run) => void): void {
    this.stop();
    this.triedCount = 0;
    this.hasFailed = false;
    const worker = this.#start();
    this.#worker = worker;
    const finish = (run: Run | null): void => {
      if (this.#worker !== worker) return;
      this.stop();
      if (run === null) this.hasFailed = true;
      else found(run);
    };
    // Rejects only if the Worker broke or the search was stopped.
    this.#find(worker, rule).then(finish, () => finish(null));
  }

  stop(): void {
    this.#worker?.end();
    this.#worker = null;
  }

  async #find(worker: SearchWorker, rule: Rule): Promise<Run | null> {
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

function play(worker: SearchWorker, run: Run): Promise<Outcome> {
  const outcome = worker.remote.findViolations(run).then(
    (violations): Outcome => (violations.length > 0 ? 'violation' : 'clean'),
    // Expected at times: without a rule, the servers can fail an assertion.
    (): Outcome => 'failed',
  );
  return worker.answer(outcome);
}
