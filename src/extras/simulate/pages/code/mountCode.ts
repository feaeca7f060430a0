/** Mounts the Code page. */

import { mount } from 'svelte';
import CodePage from './CodePage.svelte';

export function mountCode(target: Element): void {
  mount(CodePage, { target });
}
