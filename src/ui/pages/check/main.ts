/** The entry point of `check.html`. */

import { mount } from 'svelte';
import { startPage } from '../../base/shell/startPage.ts';
import CheckPage from './CheckPage.svelte';

startPage(async (target) => void mount(CheckPage, { target }));
