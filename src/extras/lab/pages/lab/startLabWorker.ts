/** Starts a Worker for the lab's background tasks. */

import type { LabTasks } from '../../../lab/labTasks.ts';
import { OwnWorker } from '../../base/scheduling/ownWorker.ts';
import { loadWorker } from '../../base/shell/loadWorker.ts';

export type LabWorker = OwnWorker<LabTasks>;

export const startLabWorker = (): LabWorker =>
  new OwnWorker(() =>
    loadWorker(
      () => new Worker(new URL('../../../lab/labWorker.ts', import.meta.url), { type: 'module' }),
    ),
  );
