/** Lists the hashes of each page's inline scripts, for the room server's Content Security Policy. */

import { createHash } from 'node:crypto';
import type { Plugin } from 'vite';
import { FRAME_DOCUMENT } from '../../src/extras/simulate/pages/code/sandbox/frameDocument.ts';

const hashInlineScripts = (html: string): string[] =>
  [...html.matchAll(/<script>([^]*?)<\/script>/g)].map(([, script = '']) =>
    // Browsers normalise line endings before they hash a script.
    createHash('sha256').update(script.replaceAll('\r\n', '\n')).digest('base64'),
  );

export const scriptHashes: Plugin = {
  name: 'script-hashes',
  enforce: 'post',
  generateBundle: {
    order: 'post',
    handler(_options, bundle) {
      const hashes: Record<string, string[]> = {};
      for (const [name, file] of Object.entries(bundle)) {
        if (file.type !== 'asset' || !name.endsWith('.html')) continue;
        // The Code page's sandbox is a `srcdoc` frame, which inherits that page's policy.
        const frame = name === 'code.html' ? FRAME_DOCUMENT : '';
        hashes[`/${name}`] = hashInlineScripts(String(file.source) + frame);
      }
      this.emitFile({
        type: 'asset',
        fileName: 'script-hashes.json',
        source: JSON.stringify(hashes),
      });
    },
  },
};
