/** Prints the output of the running suites, with colour only on a terminal. While they are silent, it says that they still run. */
import { stripVTControlCharacters } from 'node:util';

/** Longer than the interval of `progressReporter.mjs`, whose lines say more. */
const MAX_SILENCE_MS = 13_000;

const startTimesMs = new Map();
let timer;

export function printLine(line) {
  console.log(process.stdout.isTTY ? line : stripVTControlCharacters(line));
  restartTimer();
}

/** Counts the suite as running until `run` settles. */
export async function showProgress(name, run) {
  startTimesMs.set(name, performance.now());
  restartTimer();
  try {
    return await run;
  } finally {
    startTimesMs.delete(name);
    restartTimer();
  }
}

function restartTimer() {
  clearTimeout(timer);
  if (startTimesMs.size > 0) timer = setTimeout(printRunning, MAX_SILENCE_MS);
}

function printRunning() {
  const suites = [...startTimesMs].map(
    ([name, startMs]) => `${name} (${Math.round((performance.now() - startMs) / 1000)} s)`,
  );
  printLine(`Still running: ${suites.join(', ')}`);
}
