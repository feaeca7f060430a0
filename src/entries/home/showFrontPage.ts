/** Mounts the front page. Returns a function that removes it. */

import { type ComponentProps, mount, unmount } from 'svelte';
import HomePage from './HomePage.svelte';

export function showFrontPage(target: Element, props: ComponentProps<typeof HomePage>): () => void {
  const page = mount(HomePage, { target, props });
  return () => void unmount(page);
}
