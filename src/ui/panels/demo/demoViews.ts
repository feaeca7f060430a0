/** The part of a room's page that loads when the demo starts. */

export { createDemo } from '../../../room/demo/director.ts';
export { default as DemoPanel } from './DemoPanel.svelte';
export { DemoState } from './demoState.svelte.ts';
