/** Starts the Worker of `storageWorker.ts`. */

export const makeStorageWorker = (): Worker =>
  new Worker(new URL('./storageWorker.ts', import.meta.url), { type: 'module' });
