/** Reads the servers' data trees at the moment shown. A second Worker plays its own copy of the run to get them. */

import { errorMessage } from '../../../../../core/base/errors.ts';
import type { RunPosition } from '../../../playback.ts';
import type { Run } from '../../../../../inspect/runs/run.ts';
import type { ServerTreeComparison } from '../../../treeComparison.ts';
import type { LabWorker } from '../startLabWorker.ts';

interface Moment {
  readonly run: Run;
  readonly position: RunPosition;
}

/**
 * Returns what to send to a Worker that already has the run `sent`: null if `run` is the same, only the commands if
 * the setup and data are the same, and otherwise the whole run.
 */
export function changeBetween(sent: Run | null, run: Run): Run | Pick<Run, 'commands'> | null {
  if (run === sent) return null;
  const startsAlike =
    run.disks === sent?.disks && JSON.stringify(run.setup) === JSON.stringify(sent?.setup);
  return startsAlike ? { commands: run.commands } : run;
}

export class ServerTrees {
  /** The latest result. It can be behind or ahead of the moment shown. */
  latest: (Moment & { readonly trees: ServerTreeComparison }) | null = $state.raw(null);
  error: string | null = $state(null);

  readonly #startWorker: () => LabWorker;
  #worker: LabWorker | null = null;
  /** The run that the Worker has. */
  #sentRun: Run | null = null;
  /** The request to send once the Worker is free. A newer request replaces it. */
  #next: Moment | null = null;
  #isBusy = false;

  constructor(startWorker: () => LabWorker) {
    this.#startWorker = startWorker;
  }

  request(run: Run, position: RunPosition): void {
    this.#next = { run, position };
    if (!this.#isBusy) void this.#read();
  }

  stop(): void {
    this.#next = null;
    this.#worker?.end();
    this.#worker = null;
    this.#sentRun = null;
  }

  async #read(): Promise<void> {
    this.#isBusy = true;
    try {
      while (this.#next !== null) {
        const { run, position } = this.#next;
        this.#next = null;
        const worker = (this.#worker ??= this.#startWorker());
        const reading = worker.remote.treesAt(changeBetween(this.#sentRun, run), position);
        this.#sentRun = run;
        this.latest = { run, position, trees: await worker.answer(reading) };
        this.error = null;
      }
    } catch (error) {
      this.error = errorMessage(error);
      this.stop();
    } finally {
      this.#isBusy = false;
    }
  }
}
