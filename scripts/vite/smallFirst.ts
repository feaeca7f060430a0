/**
 * What a room loads before its first picture is minified once more, by Terser: that takes off another percent. The other
 * files load later, and building them would take half a minute longer.
 */

import { minify } from 'terser';
import type { Plugin } from 'vite';

const FIRST = /\/(room|page|worker)-[^/]*\.js$/;

export const smallFirst: Plugin = {
  name: 'small-first',
  apply: 'build',
  // Comments are for developers, so visitors need not load them.
  transformIndexHtml: (html, { path }) =>
    path === '/index.html' ? html.replaceAll(/^ *<!--.*-->\n/gm, '') : html,
  async generateBundle(_options, bundle) {
    for (const chunk of Object.values(bundle)) {
      if (chunk.type !== 'chunk' || !FIRST.test(chunk.fileName)) continue;
      const { code } = await minify(chunk.code, {
        module: true,
        // Comparisons compress better as they are written than with the constant first.
        compress: { passes: 2, lhs_constants: false },
        ecma: 2020,
      });
      if (code === undefined) throw new Error(`Terser made nothing of ${chunk.fileName}`);
      chunk.code = code;
    }
  },
};
