/** The entry point of `lab.html`. */

import { startPage } from '../../../../ui/base/shell/startPage.ts';
import { loadPart } from '../../../../ui/base/util/loadPart.ts';

const startWorker = (): Worker =>
  new Worker(new URL('../../labWorker.ts', import.meta.url), { type: 'module' });

startPage(async (target) => {
  const worker = startWorker();
  const { mountLab } = await loadPart('the lab', () => import('./mountLab.ts'));
  mountLab(target, worker);
});
