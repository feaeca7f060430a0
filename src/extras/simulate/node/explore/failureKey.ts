/** Decides which failed runs are the same failure. Pure. */

import type { RunResult } from './run.ts';
import { maskGenerated } from './targets.ts';

const ERROR_LINE_COUNT = 3;
const ERROR_LINE = /error|exception|assert|panic|fail|expected/i;
/**
 * Lines to ignore: stack frames and the client library's log. They show where the fault hit, and not what went wrong.
 */
const NOISE = /^\s+(?:at|File|raise) |\b(?:WARN|WARNING|INFO|DEBUG)\b|^Connection dropped/;
/**
 * Matches times, durations and addresses, which differ between runs. Other small numbers are kept, because "3, not 2"
 * and "1, not 2" are different bugs.
 */
const MEASUREMENT = /\d+(?:[.:,]\d+)+|\d+ ?m?s\b/g;

export function failureKey({
  exit,
  output,
  waits,
}: Pick<RunResult, 'exit' | 'output' | 'waits'>): string {
  if (exit === 'timeout') return maskGenerated(waits[0] ?? '').replace(/Client \d+/g, 'Client');
  const lines = output.filter((line) => !NOISE.test(line));
  // The last line alone is not enough, since a test runner ends with the same summary for every failure.
  const errors = lines.filter((line) => ERROR_LINE.test(line)).slice(-ERROR_LINE_COUNT);
  return maskGenerated([exit, ...errors, lines.at(-1)].join('\n').replace(MEASUREMENT, '*'));
}
