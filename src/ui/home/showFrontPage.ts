/** Shows the front page. Returns a function that removes it. */

import { type ComponentProps, mount, unmount } from 'svelte';
import { applyChosenTheme } from '../util/theme.ts';
import HomePage from './HomePage.svelte';

export function showFrontPage(props: ComponentProps<typeof HomePage>): () => void {
  const target = document.querySelector('#app');
  if (target === null) throw new Error('the page has lost its #app');
  applyChosenTheme();
  const landing = mount(HomePage, { target, props });
  return () => void unmount(landing);
}
