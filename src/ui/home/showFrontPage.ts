/** Shows the front page. Returns a function that removes it. */

import { type ComponentProps, mount, unmount } from 'svelte';
import HomePage from './HomePage.svelte';

export function showFrontPage(props: ComponentProps<typeof HomePage>): () => void {
  const target = document.querySelector('#app');
  if (target === null) throw new Error('the page has lost its #app');
  const landing = mount(HomePage, { target, props });
  return () => void unmount(landing);
}
