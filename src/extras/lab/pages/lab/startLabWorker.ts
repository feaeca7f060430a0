/** Starts a Worker for the lab's background tasks. */

import type { LabTasks } from '../../labTasks.ts';
import { OwnWorker } from '../../../../ui/base/scheduling/ownWorker.ts';

export type LabWorker = OwnWorker<LabTasks>;

export const startLabWorker = (): LabWorker =>
  new OwnWorker(
    () => new Worker(new URL('../../labWorker.ts', import.meta.url), { type: 'module' }),
  );
