/** The entry point of `lab.html`. */

import { startPage } from '../../base/shell/startPage.ts';

/** Resolves when the text in `lab.html` is visible. A hidden page is never painted. */
function firstPaint(): Promise<void> {
  if (document.hidden) return Promise.resolve();
  return new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
}

const startWorker = (): Worker =>
  new Worker(new URL('../../../lab/labWorker.ts', import.meta.url), { type: 'module' });

startPage(async (target) => {
  const [{ mountLab }, worker] = await Promise.all([
    import('./mountLab.ts'),
    firstPaint().then(startWorker),
  ]);
  mountLab(target, worker);
});
