/**
 * Offers a reload when code fails to load because a new version was deployed, which replaces the hashed files of the
 * old one. It covers every `import()` and every Worker of a page. Workers are built as single files, so they import
 * nothing once they run.
 */

import { checkHost } from '../util/host.ts';
import { showReloadNotice } from './reloadNotice.ts';

const NOTICE =
  'There is a new version of Tabkeeper. Parts of this page will not work until you reload it.';

export function watchForNewVersion(): void {
  const check = async (): Promise<void> => {
    if ((await checkHost()) === 'replaced') showReloadNotice('new-version', NOTICE);
  };
  // Vite dispatches this for every `import()` that fails.
  addEventListener('vite:preloadError', () => void check());
  if (!('Worker' in globalThis)) return;
  // No global event reports a Worker whose script is missing, and Vite generates some of the `new Worker` calls.
  globalThis.Worker = class extends Worker {
    constructor(url: string | URL, options?: WorkerOptions) {
      super(url, options);
      this.addEventListener('error', () => void check());
    }
  };
}
