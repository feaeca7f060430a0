/** Mounts the Learn page. */

import { mount } from 'svelte';
import LearnPage from './LearnPage.svelte';

export function mountLearn(target: Element): void {
  mount(LearnPage, { target });
}
