/** Starts the Workers that read data directories. */

export const makeStorageWorker = (): Worker =>
  new Worker(new URL('./storageWorker.ts', import.meta.url), { type: 'module' });

export const makeNewestDiskWorker = (): Worker =>
  new Worker(new URL('./newestDiskWorker.ts', import.meta.url), { type: 'module' });
