/** Makes each `new Worker(new URL(…))` of the built app a `RetryingWorker`, so that the sources use only the standard form. */

import { fileURLToPath } from 'node:url';
import { normalizePath, type Plugin } from 'vite';

const RETRYING_WORKER = normalizePath(
  fileURLToPath(new URL('../../src/ui/base/shell/retryingWorker.ts', import.meta.url)),
);

/** Must stand behind the compilers. The constructor keeps its name, because that is how Vite finds a Worker's file. */
export const retryingWorkers: Plugin = {
  name: 'retrying-workers',
  apply: 'build',
  transform: {
    filter: { code: /new Worker\(\s*new URL\(/ },
    handler: (code) => ({
      code: `${code}\nimport { RetryingWorker as Worker } from ${JSON.stringify(RETRYING_WORKER)};`,
      map: null,
    }),
  },
};
