/** Starts a Worker for the lab's background tasks. */

import type { LabTasks } from '../../lab/labTasks.ts';
import { OwnWorker } from '../scheduling/ownWorker.ts';

const NOT_LOADED =
  'This part of the lab could not be loaded. Is the network there? The file tabkeeper.html needs none.';

export const startLabWorker = (): OwnWorker<LabTasks> =>
  new OwnWorker(
    () => new Worker(new URL('../../lab/labWorker.ts', import.meta.url), { type: 'module' }),
    NOT_LOADED,
  );
