/** Leaves `HistoryKeeper` out of the Workers. No disk in a browser has the kept folders that it needs. */

import type { Plugin } from 'vite';

export const stripHistoryKeeper: Plugin = {
  name: 'strip-history-keeper',
  apply: 'build',
  load: {
    filter: { id: /\/src\/core\/storage\/historyKeeper\.ts$/ },
    handler: () =>
      `export function HistoryKeeper() { throw new Error('A Worker cannot keep old histories'); }`,
  },
};
