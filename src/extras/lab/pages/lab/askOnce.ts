/** Makes one call in a new lab Worker, then ends that Worker. */

import type { Remote } from 'comlink';
import type { LabTasks } from '../../labTasks.ts';
import { startLabWorker } from './startLabWorker.ts';

export async function askOnce<Result>(
  call: (tasks: Remote<LabTasks>) => Promise<Result>,
): Promise<Result> {
  const worker = startLabWorker();
  try {
    return await worker.answer(call(worker.remote));
  } finally {
    worker.end();
  }
}
