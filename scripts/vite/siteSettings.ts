import type { Plugin } from 'vite';

/** Gives the static site its `tabkeeper.json`, in which its host may name a room server (docs/hosting.md). */
export const siteSettings: Plugin = {
  name: 'site-settings',
  generateBundle() {
    const source = `${JSON.stringify({ roomServer: null }, null, 2)}\n`;
    this.emitFile({ type: 'asset', fileName: 'tabkeeper.json', source });
    // Otherwise GitHub Pages runs Jekyll on a branch, which leaves out the files whose names start with `_`.
    this.emitFile({ type: 'asset', fileName: '.nojekyll', source: '' });
  },
};
