/** The lab's entry point. Loads the page's code and, after the first picture, the ensemble beside it. */

import { watchForNewVersion } from '../util/newVersion.ts';

/** Resolves when the text in `lab.html` is visible. A hidden page is not drawn. */
function firstPicture(): Promise<void> {
  if (document.hidden) return Promise.resolve();
  return new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
}

const startWorker = (): Worker =>
  new Worker(new URL('../../lab/labWorker.ts', import.meta.url), { type: 'module' });

async function open(): Promise<void> {
  const target = document.querySelector('#app');
  if (target === null) throw new Error('lab.html has lost its #app');
  const [{ mountLab }, worker] = await Promise.all([
    import('./mountLab.ts'),
    firstPicture().then(startWorker),
  ]);
  mountLab(target, worker);
}

function notLoaded(error: unknown): void {
  document.body.textContent =
    'The lab could not be loaded. Reload this page once its address can be reached.';
  reportError(error);
}

watchForNewVersion();
open().catch(notLoaded);
