/** Compiles for the oldest supported browsers, and tells older ones that they are too old. */

import type { Plugin } from 'vite';
import browsers from '../config/browsers.json' with { type: 'json' };

const messageFor = ({ safari, chrome, firefox }: typeof browsers.app): string =>
  `This browser is too old for this page. Use Safari or iOS ${safari}, Chrome or Edge ${chrome}, Firefox ${firefox}, or a later version.`;

/** ES5, since an old browser cannot even parse the app. It tests the newest features that the pages need. */
const CHECK = String.raw`(function () {
var isAudience = /(&|%26|;)audience\b/.test(location.href);
if (window.structuredClone && [].at && (isAudience || ([].toSorted && window.CompressionStream))) return;
var app = document.getElementById('app');
app.className = 'padded';
app.setAttribute('role', 'alert');
app.setAttribute('data-too-old', '');
app.textContent = isAudience ? '${messageFor(browsers.audience)}' : '${messageFor(browsers.app)}';
})();`;

const toTargets = (versions: typeof browsers.app): string[] =>
  Object.entries(versions).map(([name, version]) => name.replace('safari_', '') + version);

export const oldBrowsers: Plugin = {
  name: 'old-browsers',
  // For the audience's versions, private fields would become slow WeakMaps on every page. `npm run suite -- compat` checks
  // that its scripts do not need that.
  config: () => ({
    build: { target: toTargets(browsers.app), cssTarget: toTargets(browsers.audience) },
  }),
  transformIndexHtml: () => [{ tag: 'script', children: CHECK, injectTo: 'body' }],
};
