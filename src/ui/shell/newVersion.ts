/**
 * Offers a reload when code fails to load because a new version was deployed, which replaces the hashed files of the
 * old one. It covers every `import()` and every Worker of a page. Workers are built as single files, so they import
 * nothing once they run.
 */

import { showReloadNotice } from './reloadNotice.ts';

const NOTICE =
  'There is a new version of Tabkeeper. Parts of this page will not work until you reload it.';

export function watchForNewVersion(): void {
  const entry = document.querySelector<HTMLScriptElement>('script[type=module][src]');
  // `tabkeeper.html` contains all its code.
  if (entry === null) return;
  const check = async (): Promise<void> => {
    if (await isRemoved(entry.src)) showReloadNotice('new-version', NOTICE);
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

/** The entry script's hash covers everything it loads, so a deployment that removes any of that removes it too. */
async function isRemoved(scriptUrl: string): Promise<boolean> {
  try {
    const { ok, status, headers } = await fetch(scriptUrl, { method: 'HEAD', cache: 'no-store' });
    // Some hosts answer every unknown path with the front page.
    return ok ? headers.get('Content-Type')?.startsWith('text/html') === true : status === 404;
  } catch (error) {
    // The host is unreachable, so a reload would only lose the page. The part that failed shows its own message.
    if (error instanceof TypeError) return false;
    throw error;
  }
}
