/** Reads a server's queues at the moment shown. A second Worker plays its own copy of the run for that. */

import type { Run } from '../../../../inspect/runs/run.ts';
import type { InsideReader } from '../../../../ui/views/inside/insideReader.ts';
import { changeBetween } from './data/serverTrees.svelte.ts';
import type { LabState } from './labState.svelte.ts';
import { type LabWorker, startLabWorker } from './startLabWorker.ts';

export function createInsideReader(lab: LabState): InsideReader {
  let worker: LabWorker | null = null;
  /** The run that the Worker has. */
  let sentRun: Run | null = null;
  return {
    canRead: () => true,
    read(sid) {
      worker ??= startLabWorker();
      const change = changeBetween(sentRun, lab.run);
      sentRun = lab.run;
      return worker.answer(worker.remote.insideAt(change, lab.viewPosition, sid));
    },
    stop() {
      worker?.end();
      worker = null;
      sentRun = null;
    },
  };
}
