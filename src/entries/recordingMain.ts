/** The entry point of a saved recording, which is one file with its player and its data. */

import { mount } from 'svelte';
import { startPage } from '../ui/base/shell/startPage.ts';
import RecordingPage from '../ui/pages/film/RecordingPage.svelte';

const data = document.querySelector('#recording')?.textContent ?? '';
startPage(async (target) => {
  target.replaceChildren();
  mount(RecordingPage, { target, props: { data } });
});
