/** A reporter that prints the clients' calls which a trace shows as failed, and counts Tabkeeper's own calls into tabs, for `failedTest.spec.ts`. */

import type { Reporter, TestStep } from '@playwright/test/reporter';

export default class FailedSteps implements Reporter {
  readonly #titles: string[] = [];
  #evaluateCount = 0;

  onStepEnd(_test: unknown, _result: unknown, { title, error }: TestStep): void {
    if (/evaluate/i.test(title)) this.#evaluateCount++;
    if (error !== undefined && title.startsWith('zk.'))
      this.#titles.push(title.replace(/, session .*/, ''));
  }

  onEnd(): void {
    process.stdout.write(`Failed calls: ${this.#titles.join('; ')}.\n`);
    process.stdout.write(`Evaluate steps: ${this.#evaluateCount}.\n`);
  }
}
