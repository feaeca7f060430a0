/** `simulate()` for tests in Node: reports a failure as an error, and saves its recording. */

import { createHash } from 'node:crypto';
import { isAbsolute, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { formatFailure } from '../failureText.ts';
import type { Program } from '../program.ts';
import type { Failure, SimulateOptions, SourceLine, Summary } from '../results.ts';
import { filmCommand } from '../../../platform/node/filmCommand.ts';
import { saveFilmText } from '../../../testing/filmFiles.ts';
import { nodeHost } from './simulateHost.ts';

const MAX_TITLE_LENGTH = 60;

/** A run of {@link simulate} failed. The message holds the account and the `replay` option. */
export class SimulationError extends Error {
  override readonly name = 'SimulationError';
  readonly #failure: Failure;
  /** The saved recording, or null if it could not be written. */
  readonly filmFile: string | null;

  constructor(message: string, failure: Failure, filmFile: string | null) {
    super(message);
    this.#failure = failure;
    this.filmFile = filmFile;
  }

  /** The failure as data. It is a getter so that test runners do not print the whole recording. */
  get failure(): Failure {
    return this.#failure;
  }
}

/**
 * Runs a program with real clients against a simulated ensemble, under many fault schedules. Resolves with a summary of
 * what was tried. Rejects with a {@link SimulationError} on a failed assertion, an uncaught error or a deadlock.
 */
export async function simulate(program: Program, options: SimulateOptions = {}): Promise<Summary> {
  // Loaded on demand, so that tests that only start an ensemble do not load the simulator.
  const { search } = await import('../search.ts');
  const { summary, failure } = await search(program, options, nodeHost);
  if (failure === null) return summary;
  const text = formatFailure(failure, formatSource);
  const { film } = failure.recording;
  // The hash gives different file names to the films of tests that fail with the same message.
  const hash = createHash('sha256').update(film).digest('hex').slice(0, 8);
  let file: string;
  try {
    file = await saveFilmText(`${failure.message.slice(0, MAX_TITLE_LENGTH)} ${hash}`, film);
  } catch (error) {
    throw new SimulationError(
      `${text}\nThe recording could not be saved: ${String(error)}`,
      failure,
      null,
    );
  }
  throw new SimulationError(`${text}\nTo watch it: ${filmCommand(shortPath(file))}`, failure, file);
}

const formatSource = ({ file, line }: SourceLine): string =>
  `${shortPath(file.startsWith('file:') ? fileURLToPath(file) : file)}:${line}`;

function shortPath(file: string): string {
  const path = isAbsolute(file) ? relative(process.cwd(), file) : file;
  return path.startsWith('..') ? file : path;
}
