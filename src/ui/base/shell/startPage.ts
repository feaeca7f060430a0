/** What every page does before it loads its own code. */

import { ignoreComposingKeys } from '../util/composing.ts';
import { watchForNewVersion } from './newVersion.ts';
import { applyStoredTheme } from './theme.ts';
import { keepTranslatedTextLive } from './translation.ts';

/** Calls `show` with the element to mount the page in, and reports a failure to load. */
export function startPage(show: (target: Element) => Promise<void>): void {
  const target = document.querySelector('#app');
  if (target === null) throw new Error('The page has no #app element.');
  // See scripts/vite/oldBrowsers.ts.
  if (target.hasAttribute('data-too-old')) return;
  ignoreComposingKeys();
  applyStoredTheme();
  watchForNewVersion();
  keepTranslatedTextLive(document.body);
  show(target).catch((error: unknown) => {
    const message = document.createElement('p');
    message.className = 'padded';
    message.setAttribute('role', 'alert');
    message.textContent =
      error instanceof SyntaxError
        ? 'Tabkeeper failed to load, probably because this browser is too old. Update it, or use another one.'
        : 'Tabkeeper failed to load. Check your connection, then reload the page.';
    target.replaceChildren(message);
    reportError(error);
  });
}
