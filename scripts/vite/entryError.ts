/** Says why a page stays empty when its entry script cannot load, as after a double click on `index.html`. */

import type { Plugin } from 'vite';

const FROM_FILE = 'This page needs a web server, and does not run from a file.';
const FAILED = 'Tabkeeper failed to load its script. Check your connection, then reload the page.';

/** ES5, like the check for old browsers, whose message it leaves alone. */
const script = (advice: string): string => `addEventListener('error', function (event) {
var app = document.getElementById('app');
if (event.target.type !== 'module' || app.hasAttribute('data-too-old')) return;
app.innerHTML = '<p class="padded" role="alert">' + (location.protocol === 'file:' ? '${FROM_FILE} ${advice}' : '${FAILED}');
}, true);`;

export function entryError(): Plugin {
  let advice = 'Run tabkeeper, or npm start in a clone.';
  return {
    name: 'entry-error',
    configResolved({ mode }) {
      if (mode === 'site')
        advice =
          'Open <a href="tabkeeper.html">tabkeeper.html</a> instead, which has everything but rooms.';
    },
    transformIndexHtml: () => [{ tag: 'script', children: script(advice), injectTo: 'body' }],
  };
}
