/** The status of the open challenge, which a Worker checks after every change to the run. */

import type { Challenge } from '../../../challenges/challenge.ts';
import type { ChallengeStatus, checkChallenge } from '../../../challenges/checkChallenge.ts';
import type { Run } from '../../../../../inspect/runs/run.ts';
import { OwnWorker } from '../../../../../ui/base/scheduling/ownWorker.ts';
import { loadWorker } from '../../../../../ui/base/shell/loadWorker.ts';

const startWorker = (): Worker =>
  loadWorker(
    () =>
      new Worker(new URL('../../../challenges/challengeWorker.ts', import.meta.url), {
        type: 'module',
      }),
  );

export class ChallengeChecker {
  /** The Worker could not be loaded, or threw. */
  hasFailed = $state(false);
  /** The run that was checked last. */
  checkedRun: Run | null = $state.raw(null);
  /** The status changes of that run. They stay until the next result arrives. */
  #statuses: readonly ChallengeStatus[] = $state.raw([]);
  readonly #worker = new OwnWorker<typeof checkChallenge>(startWorker);
  /** Only the result of the latest request is used. */
  #requestCount = 0;

  /** The status at `seenMs`, so that it does not give away what happens later. */
  getStatus(seenMs: number): ChallengeStatus | undefined {
    return this.#statuses.findLast(({ timeMs }) => timeMs <= seenMs) ?? this.#statuses[0];
  }

  check(challenge: Challenge, run: Run): void {
    const request = ++this.#requestCount;
    this.#worker.answer(this.#worker.remote(challenge, run)).then(
      (statuses) => {
        if (request !== this.#requestCount) return;
        this.#statuses = statuses;
        this.checkedRun = run;
      },
      () => {
        if (request === this.#requestCount) this.hasFailed = true;
      },
    );
  }

  close(): void {
    this.#requestCount++;
    this.#worker.end();
  }
}
