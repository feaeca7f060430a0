/** The room's live views. They load together, after the server has started (`whenCalm.ts`, `viewsTurn.ts`). */

export { default as RoomWorkspace } from './RoomWorkspace.svelte';
