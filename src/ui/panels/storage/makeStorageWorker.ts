/** Starts the Worker of `storageWorker.ts`. */

import { loadWorker } from '../../base/shell/loadWorker.ts';

export const makeStorageWorker = (): Worker =>
  loadWorker(() => new Worker(new URL('./storageWorker.ts', import.meta.url), { type: 'module' }));
