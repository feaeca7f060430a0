/** The Worker of simulate.spec.ts. It runs a named program, or one that it loads from a script of its own. */

import type { Program } from '../../../src/extras/simulate/program.ts';
import type { SimulateOptions } from '../../../src/extras/simulate/results.ts';
import { search } from '../../../src/extras/simulate/search.ts';
import { CLASSIC_BUGS } from '../../unit/extras/simulate/programs.ts';

export interface Job {
  /** A key of `CLASSIC_BUGS`, or a script that sets `self.program`. */
  readonly program: string;
  readonly options: Pick<SimulateOptions, 'runs' | 'seed'>;
}

declare const self: { program: Program; postMessage(message: unknown): void };
declare function importScripts(url: string): void;

addEventListener('message', ({ data: { program, options } }: MessageEvent<Job>) => {
  const sourceFile = URL.createObjectURL(new Blob([program], { type: 'text/javascript' }));
  if (!(program in CLASSIC_BUGS)) importScripts(sourceFile);
  search(CLASSIC_BUGS[program] ?? self.program, { ...options, sourceFile }).then(
    (result) => self.postMessage(result),
    (error: unknown) => self.postMessage(String(error)),
  );
});
