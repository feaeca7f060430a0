/** What every page does before it loads its own code. */

import { ignoreComposingKeys } from '../util/composing.ts';
import { ignoreStrayDoubleClicks } from '../util/doubleClicks.ts';
import { keepFocus } from '../util/keepFocus.ts';
import { DownloadError, loadPart } from '../util/loadPart.ts';
import { checkForNewVersion } from './newVersion.ts';
import { applyStoredTheme } from './theme.ts';
import { keepTranslatedTextLive } from './translation.ts';

/**
 * Chromium reports a style sheet as loaded when a sign-in portal has answered with HTML. This turns that into an error
 * before the link's own listeners run, so that both Vite's loader and ours retry.
 */
function failEmptyStyleSheet(event: Event): void {
  const { target: link } = event;
  if (!(link instanceof HTMLLinkElement) || link.rel !== 'stylesheet') return;
  // Check only the app's own sheets, which have `crossOrigin` set. The rules of other sheets, such
  // as a translator's, may not be readable.
  if (link.crossOrigin === null || (link.sheet?.cssRules.length ?? 0) > 0) return;
  event.stopPropagation();
  link.dispatchEvent(new Event('error'));
}

/** Inserts the style sheet where the HTML preloads it, so that the order of the sheets stays the same after a retry. */
function applyStyleSheet(preload: HTMLLinkElement): Promise<unknown> {
  const { href, crossOrigin } = preload;
  const link = Object.assign(document.createElement('link'), {
    rel: 'stylesheet',
    crossOrigin,
    href,
  });
  return new Promise((resolve, reject) => {
    link.onload = resolve;
    link.onerror = () => {
      link.remove();
      reject(new DownloadError(`${href} failed to load.`));
    };
    preload.after(link);
  });
}

/** See scripts/vite/loadingLine.ts. */
const applyPageStyles = (): Promise<unknown> =>
  Promise.all(
    [...document.querySelectorAll<HTMLLinkElement>('link[data-page-style]')].map((preload) =>
      loadPart('its styles', () => applyStyleSheet(preload)),
    ),
  );

/** Calls `show` with the element to mount the page in, and reports a failure to load. */
export function startPage(show: (target: Element) => Promise<void>): void {
  const target = document.querySelector('#app');
  if (target === null) throw new Error('The page has no #app element.');
  // The HTML has found the browser too old to run the app (scripts/vite/oldBrowsers.ts).
  if (target.hasAttribute('data-too-old')) return;
  ignoreComposingKeys();
  ignoreStrayDoubleClicks();
  keepFocus();
  applyStoredTheme();
  globalThis.tabkeeperWatchdog?.entry.end();
  // Vite dispatches this for every `import()` that fails.
  addEventListener('vite:preloadError', () => void checkForNewVersion());
  document.addEventListener('load', failEmptyStyleSheet, true);
  keepTranslatedTextLive(document.body);
  applyPageStyles()
    .then(() => show(target))
    .catch((error: unknown) => {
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
