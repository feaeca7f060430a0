/** The entry point of `check.html`. */

import { mount } from 'svelte';
import { watchForNewVersion } from '../util/newVersion.ts';
import { applyChosenTheme } from '../util/theme.ts';
import CheckPage from './CheckPage.svelte';

const target = document.querySelector('#app');
if (target === null) throw new Error('check.html has lost its #app');
watchForNewVersion();
applyChosenTheme();
mount(CheckPage, { target });
