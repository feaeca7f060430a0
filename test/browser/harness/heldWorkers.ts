/**
 * Holds back replies from a page's Workers, so that a test can inspect a long task in progress.
 * Progress reports use another channel and still arrive.
 */

import { expect, type Page } from '@playwright/test';
import { WORKER_LOADED } from '../../../src/ui/base/util/workerLoaded.ts';

/** Lets only the first replies through from each new Worker whose script URL contains `name`. */
export async function holdAnswers(page: Page, name: string, letThrough: number): Promise<void> {
  await page.evaluate(
    ([part, passing, loaded]) => {
      const RealWorker = globalThis.Worker;
      globalThis.Worker = class extends RealWorker {
        constructor(url: string | URL, options?: WorkerOptions) {
          super(url, options);
          if (!String(url).includes(part)) return;
          let left = passing;
          // Registered first, so it runs before the app's own listener.
          this.addEventListener('message', (event) => {
            if (event.data === loaded) return;
            left -= 1;
            if (left < 0 && !('heldWorkersAreFree' in globalThis)) event.stopImmediatePropagation();
          });
        }
      };
    },
    [name, letThrough, WORKER_LOADED] as const,
  );
}

/** Lets new messages through again. Those held back are lost. */
export const stopHolding = (page: Page): Promise<void> =>
  page.evaluate(() => {
    Object.assign(globalThis, { heldWorkersAreFree: true });
  });

/** Waits until the page's progress bar has moved. */
export const expectProgress = (page: Page) =>
  expect
    .poll(() => page.getByRole('progressbar').evaluate((bar: HTMLProgressElement) => bar.value))
    .toBeGreaterThan(0);
