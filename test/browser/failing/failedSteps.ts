/** A reporter that prints the clients' calls which a trace shows as failed, for `failedTest.spec.ts`. */

import type { Reporter, TestStep } from '@playwright/test/reporter';

export default class FailedSteps implements Reporter {
  readonly #titles: string[] = [];

  onStepEnd(_test: unknown, _result: unknown, { title, error }: TestStep): void {
    if (error !== undefined && title.startsWith('zk.'))
      this.#titles.push(title.replace(/, session .*/, ''));
  }

  onEnd(): void {
    process.stdout.write(`Failed calls: ${this.#titles.join('; ')}.\n`);
  }
}
