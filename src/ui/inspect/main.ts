/** The entry point of `inspect.html`. */

import { mount } from 'svelte';
import { watchForNewVersion } from '../util/newVersion.ts';
import { applyChosenTheme } from '../util/theme.ts';
import InspectPage from './InspectPage.svelte';

const target = document.querySelector('#app');
if (target === null) throw new Error('inspect.html has lost its #app');
watchForNewVersion();
applyChosenTheme();
mount(InspectPage, { target });
