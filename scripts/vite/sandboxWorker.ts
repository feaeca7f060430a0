/**
 * Provides `virtual:sandbox-worker`: the Code page's Worker as the text of one classic script. The sandbox can load no
 * file and start no module, so the page sends it this text.
 */

import { fileURLToPath } from 'node:url';
import { build, type Plugin } from 'vite';
import { collectNotices } from './notices.ts';

const ID = 'virtual:sandbox-worker';
const ENTRY = fileURLToPath(
  new URL('../../src/extras/simulate/pages/code/sandbox/worker.ts', import.meta.url),
);

export const sandboxWorker: Plugin = {
  name: 'sandbox-worker',
  resolveId: (id) => (id === ID ? `\0${ID}` : null),
  async load(id) {
    if (id !== `\0${ID}`) return null;
    const result = await build({
      configFile: false,
      publicDir: false,
      plugins: [collectNotices],
      logLevel: 'error',
      build: {
        write: false,
        modulePreload: false,
        rolldownOptions: {
          input: ENTRY,
          // Error messages and stacks should name the client's classes and methods.
          output: { format: 'iife', keepNames: true },
          checks: { pluginTimings: false },
        },
      },
    });
    if (!('output' in result)) throw new Error('The sandbox Worker was not built as one bundle.');
    const [{ code, moduleIds }] = result.output;
    for (const file of moduleIds) if (!file.startsWith('\0')) this.addWatchFile(file);
    return `export default ${JSON.stringify(code)};`;
  },
};
