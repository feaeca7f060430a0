/** Starts the Workers that read data directories. */

import { loadWorker } from '../../base/shell/loadWorker.ts';

export const makeStorageWorker = (): Worker =>
  loadWorker(() => new Worker(new URL('./storageWorker.ts', import.meta.url), { type: 'module' }));

export const makeNewestDiskWorker = (): Worker =>
  loadWorker(
    () => new Worker(new URL('./newestDiskWorker.ts', import.meta.url), { type: 'module' }),
  );
