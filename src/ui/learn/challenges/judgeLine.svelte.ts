/** The status of the open challenge, which a Worker checks after every change. */

import type { Challenge } from '../../../lab/challenges/challenge.ts';
import type { checkChallenge, ChallengeStatus } from '../../../lab/challenges/checkChallenge.ts';
import type { Run } from '../../../lab/runText.ts';
import { OwnWorker } from '../../scheduling/ownWorker.ts';

const startWorker = (): Worker =>
  new Worker(new URL('../../../lab/challenges/challengeWorker.ts', import.meta.url), {
    type: 'module',
  });

export class JudgeLine {
  /** The status changes of the run that was checked last. They stay until the next result arrives. */
  standings: readonly ChallengeStatus[] = $state.raw([]);
  /** The Worker could not be loaded, or threw. */
  hasFailed = $state(false);
  readonly #worker = new OwnWorker<typeof checkChallenge>(startWorker);
  /** Only the result of the latest request is used. */
  #requestCount = 0;

  ask(challenge: Challenge, run: Run): void {
    const request = ++this.#requestCount;
    this.#worker.answer(this.#worker.remote(challenge, run)).then(
      (standings) => {
        if (request === this.#requestCount) this.standings = standings;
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
