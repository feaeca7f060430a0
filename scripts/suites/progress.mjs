/** Tells the user what is about to run, and how far the suites have got whose output is hidden. */
import { existsSync, readFileSync } from 'node:fs';

const INTERVAL_MS = 10_000;

/** `progressReporter.mjs` keeps this file beside the suite's report up to date. */
export const progressFile = (report) => report.replace(/json$/, 'progress');

export function describePlan({ command, duration }, suites) {
  const lines = suites.map(({ name, purpose }) => `  ${name.padEnd(13)}${purpose}\n`);
  return `${command}: these ${suites.length} suites take ${duration} on two cores.\n${lines.join('')}`;
}

/** Prints a line about `running`, which maps each suite's name to its report, until the returned function is called. */
export function showProgress(running, print = console.log) {
  const startMs = performance.now();
  const timer = setInterval(() => {
    const parts = [...running].map(([name, report]) => {
      const file = progressFile(report);
      const done = existsSync(file) ? readFileSync(file, 'utf8') : '';
      return done === '' ? name : `${name} (${done})`;
    });
    const seconds = Math.round((performance.now() - startMs) / 1000);
    print(`   after ${seconds} s, still running: ${parts.join(', ')}`);
  }, INTERVAL_MS);
  return () => clearInterval(timer);
}
