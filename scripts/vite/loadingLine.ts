/** Lets each HTML file say by itself that Tabkeeper is loading, and what it waits for if that takes long. */

import { minifySync, type Plugin } from 'vite';
import { startWatchdog } from '../../src/ui/base/util/watchdog.ts';

const FROM_FILE = 'This page needs a web server, and does not run from a file.';

/** The line appears late, so that it does not flash on a fast network. The app's colours may not have arrived. */
const STYLE = `
:root { color-scheme: light dark }
#loading, #load-notice { position: fixed; left: 1rem; right: 1rem; margin: 0 auto; font: 1rem/1.4 system-ui, sans-serif }
#loading { top: 40%; text-align: center; animation: loading-delay 0.5s step-end !important }
@keyframes loading-delay { from { visibility: hidden } to { visibility: hidden } }
#app:not(:empty) ~ #loading, #new-version ~ #load-notice { display: none }
#load-notice { bottom: 1rem; z-index: 100; display: flex; flex-wrap: wrap; gap: 0.5rem; align-items: center; max-width: 40rem; padding: 0.75rem 1rem; border: 1px solid GrayText; border-radius: 0.75rem; background: var(--accent-soft, Canvas) }
#app:empty ~ #load-notice { top: calc(40% + 3rem); bottom: auto }
#app:not(:empty) ~ #load-notice { font: inherit }
#load-notice span { flex: 1 1 20rem }
#load-notice button { min-height: 2rem; font: inherit }
`;

export function loadingLine(): Plugin {
  let advice = 'Run tabkeeper, or npm start in a clone.';
  return {
    name: 'loading-line',
    configResolved({ mode }) {
      if (mode === 'site')
        advice =
          'Open <a href="tabkeeper.html">tabkeeper.html</a> instead, which has everything but rooms.';
    },
    transformIndexHtml: {
      order: 'post',
      handler(html) {
        const call = `(${String(startWatchdog)})(${JSON.stringify(`${FROM_FILE} ${advice}`)})`;
        const { code } = minifySync('watchdog.js', call, { compress: { target: 'es2020' } });
        const head = `<style>${STYLE}</style><noscript><style>#loading { display: none }</style></noscript><script>${code}</script>`;
        return html
          .replace('</title>', (end) => end + head)
          .replace('<div id="app"></div>', '$&<p id="loading" role="status">Loading Tabkeeper…</p>')
          // A style sheet in the HTML would block the first paint. `startPage` applies these.
          .replaceAll(
            '<link rel="stylesheet" crossorigin',
            '<link data-page-style rel="preload" as="style" crossorigin',
          );
      },
    },
  };
}
