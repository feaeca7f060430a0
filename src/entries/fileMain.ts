/** The entry point of `tabkeeper.html`, a single file with every page except the room. The fragment selects the page. */

import { isCodeFragment } from './base/util/codeLinks.ts';
import { isLearnFragment } from './base/util/learnLinks.ts';
import { startPage } from './base/shell/startPage.ts';

const PAGES = {
  home: async () => {
    const { showFrontPage } = await import('./pages/home/showFrontPage.ts');
    startPage(async (target) => void showFrontPage(target, { onopen: null }));
  },
  learn: () => import('./pages/learn/main.ts'),
  lab: () => import('./pages/lab/main.ts'),
  code: () => import('./pages/code/main.ts'),
  inspect: () => import('./pages/inspector/main.ts'),
  docs: () => import('./pages/docs/main.ts'),
};

function pageOf(hash: string): keyof typeof PAGES {
  if (hash.length <= 1) return 'home';
  if (hash === '#inspect') return 'inspect';
  if (/^#docs\b/.test(hash)) return 'docs';
  if (isLearnFragment(hash)) return 'learn';
  if (isCodeFragment(hash)) return 'code';
  // The lab keeps its runs in the fragment.
  return 'lab';
}

const page = pageOf(location.hash);
void PAGES[page]();
// Each page handles changes to its own fragments.
window.addEventListener('hashchange', () => {
  if (pageOf(location.hash) !== page) location.reload();
});
