/** Runs searches in Node without writing films. */

import { readFileSync } from 'node:fs';
import type { Program } from '../../../../src/extras/simulate/program.ts';
import type {
  Failure,
  SimulateOptions,
  SourceLine,
  Summary,
} from '../../../../src/extras/simulate/results.ts';
import { search } from '../../../../src/extras/simulate/search.ts';
import { nodeHost } from '../../../../src/extras/simulate/node/simulateHost.ts';

export async function failureOf(program: Program, options: SimulateOptions = {}): Promise<Failure> {
  const { failure, summary } = await search(program, options, nodeHost);
  if (failure === null) throw new Error(`expected a failure, but got: ${summary.text}`);
  return failure;
}

export async function passOf(
  program: Program,
  options: SimulateOptions = { runs: 1 },
): Promise<Summary> {
  const { failure, summary } = await search(program, options, nodeHost);
  if (failure !== null) throw new Error(`${failure.message} (${failure.replay})`);
  return summary;
}

/** The text of that line. Node's stack traces name an ES module by its URL. */
export const codeAt = (source: SourceLine | null | undefined): string | undefined =>
  source ? readFileSync(new URL(source.file), 'utf8').split('\n')[source.line - 1] : undefined;
