/** The entry point of `lab.html`. */

import { startPage } from '../../../../ui/base/shell/startPage.ts';
import { loadPart } from '../../../../ui/base/util/loadPart.ts';
import { loadWorker } from '../../../../ui/base/shell/loadWorker.ts';

const startWorker = (): Worker =>
  loadWorker(() => new Worker(new URL('../../labWorker.ts', import.meta.url), { type: 'module' }));

startPage(async (target) => {
  const worker = startWorker();
  const { mountLab } = await loadPart('the lab', () => import('./mountLab.ts'));
  mountLab(target, worker);
});
