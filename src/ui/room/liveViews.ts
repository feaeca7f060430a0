/** The parts of a room that load while its server starts. */

export { quizMenuItem } from '../explain/quizSetting.svelte.ts';
export { Hints } from '../hints/hints.svelte.ts';
export { autoplayMenuItem } from '../replay/autoplay.svelte.ts';
export { default as InviteDialog } from './InviteDialog.svelte';
export { default as RoomWorkspace } from './RoomWorkspace.svelte';
export { SharingState } from './sharingState.svelte.ts';
