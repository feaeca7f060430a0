/** The status of the open challenge, which a Worker checks after every change to the run. */

import type { Challenge } from '../../../challenges/challenge.ts';
import type { ChallengeStatus, checkChallenge } from '../../../challenges/checkChallenge.ts';
import type { Run } from '../../../../../inspect/runs/run.ts';
import { OwnWorker } from '../../../../../ui/base/scheduling/ownWorker.ts';

const startWorker = (): Worker =>
  new Worker(new URL('../../../challenges/challengeWorker.ts', import.meta.url), {
    type: 'module',
  });

export class ChallengeChecker {
  /** The Worker could not be loaded, or threw. */
  hasFailed = $state(false);
  /** The run that was checked last. */
  checkedRun: Run | null = $state.raw(null);
  /** The status changes of that run. They stay until the next result arrives. */
  #statuses: readonly ChallengeStatus[] = $state.raw([]);
  readonly #worker: OwnWorker<typeof checkChallenge>;
  /** The request to send once the Worker is free. A check can take seconds, so a newer request replaces this one. */
  #waiting: readonly [Challenge, Run] | null = null;
  #isChecking = false;
  #isClosed = false;

  constructor(makeWorker: ConstructorParameters<typeof OwnWorker>[0] = startWorker) {
    this.#worker = new OwnWorker<typeof checkChallenge>(makeWorker);
  }

  /** Returns the status at `seenMs`. A later status would give away events that the user has not seen yet. */
  getStatus(seenMs: number): ChallengeStatus | undefined {
    return this.#statuses.findLast(({ timeMs }) => timeMs <= seenMs) ?? this.#statuses[0];
  }

  check(challenge: Challenge, run: Run): void {
    this.#waiting = [challenge, run];
    if (!this.#isChecking) void this.#checkWaiting();
  }

  close(): void {
    this.#isClosed = true;
    this.#worker.end();
  }

  async #checkWaiting(): Promise<void> {
    this.#isChecking = true;
    while (this.#waiting !== null && !this.#isClosed) {
      const [challenge, run] = this.#waiting;
      this.#waiting = null;
      try {
        const statuses = await this.#worker.answer(this.#worker.remote(challenge, run));
        if (this.#isSuperseded) continue;
        this.#statuses = statuses;
        this.checkedRun = run;
      } catch {
        if (!this.#isSuperseded) this.hasFailed = true;
      }
    }
    this.#isChecking = false;
  }

  get #isSuperseded(): boolean {
    return this.#waiting !== null || this.#isClosed;
  }
}
