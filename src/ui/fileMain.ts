/** The entry point of `tabkeeper.html`, a single file with all pages except the room. The fragment selects the page. */

import { pageUrl } from './util/pageUrl.ts';

async function showPage(): Promise<void> {
  if (location.hash === pageUrl('inspect')) {
    await import('./inspect/main.ts');
  } else if (location.hash.length > 1) {
    // Any other fragment belongs to the lab, which also stores its runs there.
    await import('./lab/main.ts');
  } else {
    const { showFrontPage } = await import('./home/showFrontPage.ts');
    showFrontPage({ onopen: null });
  }
}

void showPage();
window.addEventListener('hashchange', () => location.reload());
