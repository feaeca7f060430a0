/** A reporter for both Vitest and Playwright, which counts what has finished for `progress.mjs`. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { progressFile } from './progress.mjs';

export default class ProgressReporter {
  #file;
  #total = '';
  /** A set, because Playwright reports a test again when it is retried. */
  #finished = new Set();

  constructor({ report }) {
    this.#file = progressFile(report);
  }

  // Vitest

  onTestRunStart(files) {
    this.#total = `${files.length} files`;
  }

  onTestModuleEnd(file) {
    this.#count(file);
  }

  // Playwright

  printsToStdio() {
    return false;
  }

  onBegin(_config, suite) {
    this.#total = `${suite.allTests().length} tests`;
  }

  onTestEnd(test) {
    this.#count(test);
  }

  #count(item) {
    this.#finished.add(item);
    mkdirSync(dirname(this.#file), { recursive: true });
    writeFileSync(this.#file, `${this.#finished.size} of ${this.#total}`);
  }
}
