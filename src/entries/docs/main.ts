/** The entry point of `docs.html`. */

import { mount } from 'svelte';
import { startPage } from '../../ui/base/shell/startPage.ts';
import DocsPage from './DocsPage.svelte';

startPage(async (target) => void mount(DocsPage, { target }));
