/** The entry point of `inspect.html`. */

import { mount } from 'svelte';
import { startPage } from '../../ui/base/shell/startPage.ts';
import InspectPage from './InspectPage.svelte';

startPage(async (target) => void mount(InspectPage, { target }));
