/** The entry point of `tabkeeper.html`, a single file with every page except the room. The fragment selects the page. */

import { isCodeFragment } from '../ui/base/util/codeLinks.ts';
import { isLearnFragment } from '../ui/base/util/learnLinks.ts';
import { startPage } from '../ui/base/shell/startPage.ts';

const PAGES = {
  home: async () => {
    const { showFrontPage } = await import('./home/showFrontPage.ts');
    startPage(async (target) => void showFrontPage(target, { onopen: null }));
  },
  learn: () => import('../extras/lab/pages/learn/main.ts'),
  lab: () => import('../extras/lab/pages/lab/main.ts'),
  code: () => import('../extras/simulate/pages/code/main.ts'),
  inspect: () => import('./inspector/main.ts'),
  docs: () => import('./docs/main.ts'),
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
