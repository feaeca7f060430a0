/** A Vitest reporter for `npm test`: prints a count now and then, and of single tests only the failures. */
import { MinimalReporter } from 'vitest/node';

const PROGRESS_INTERVAL_MS = 10_000;

export default class ProgressReporter extends MinimalReporter {
  #fileCount = 0;
  #testCount = 0;
  #timer;

  onTestRunStart(files) {
    super.onTestRunStart(files);
    const print = () =>
      this.log(`${this.#fileCount} of ${files.length} files, ${this.#testCount} tests`);
    this.#timer = setInterval(print, PROGRESS_INTERVAL_MS).unref();
  }

  onTestCaseResult(test) {
    super.onTestCaseResult(test);
    this.#testCount++;
  }

  onTestModuleEnd(file) {
    super.onTestModuleEnd(file);
    this.#fileCount++;
  }

  onTestRunEnd(...results) {
    clearInterval(this.#timer);
    super.onTestRunEnd(...results);
  }
}
