/**
 * Runs a seed that must pass. On failure it writes traces to `test-results/sim/` and throws an error with the replay
 * command. Only the first failure in a process is shrunk.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { failureLines, traceFiles } from '../../../sim/failureText.ts';
import { reducedPlan } from '../../../sim/reducedPlan.ts';
import type { PlanOptions } from '../../../sim/runPlan.ts';
import { type RunReport, runPlan, runSeed } from '../../../sim/runSeed.ts';
import { type Shrunk, shrinkPlan } from '../../../sim/shrinkPlan.ts';

const TRACES_DIR = 'test-results/sim';
const SHRINK_TRIES_COUNT = 200;
/** 0 disables shrinking. */
const SHRINK_LIMIT_S = Number(process.env['SIM_SHRINK_S'] ?? 30);

let isFirst = true;

export function runPassingSeed(seed: number, options: Partial<PlanOptions> = {}): RunReport {
  const report = runSeed(seed, options);
  if (report.failure !== null) reportFailure(report, report.failure, optionsText(options));
  return report;
}

/** The options of `npm run sim` that repeat this run. */
const optionsText = ({
  extras = true,
  wide = true,
  reconfig = false,
}: Partial<PlanOptions>): string =>
  [
    ...(extras ? [] : ['--no-extras']),
    ...(wide ? [] : ['--no-wide']),
    ...(reconfig ? ['--reconfig'] : []),
  ].join(' ');

function reportFailure(report: RunReport, failure: string, options: string): never {
  const { plan } = report;
  const shrunk = isFirst && SHRINK_LIMIT_S > 0 ? shrink(report) : null;
  isFirst = false;
  const files = traceFiles(runPlan(plan, { trace: true }));
  if (shrunk !== null) {
    const smaller = reducedPlan(plan, shrunk.reduction);
    files.push(...traceFiles(runPlan(smaller, { trace: true }), '-shrunk'));
  }
  mkdirSync(TRACES_DIR, { recursive: true });
  for (const { name, text } of files) writeFileSync(join(TRACES_DIR, name), text);
  const written = files.map(({ name }) => join(TRACES_DIR, name)).join(', ');
  const lines = failureLines({ plan, failure, shrunk, options });
  throw new Error([...lines, `  written: ${written}`].join('\n'));
}

function shrink(report: RunReport): Shrunk {
  const endMs = performance.now() + SHRINK_LIMIT_S * 1000;
  return shrinkPlan(report, {
    triesCount: SHRINK_TRIES_COUNT,
    shouldContinue: () => performance.now() < endMs,
  });
}
