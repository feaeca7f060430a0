/** The room's live views. They load together, after the server has started (`whenCalm.ts`, `viewsTurn.ts`). */

export { default as HallDoor } from '../audience/HallDoor.svelte';
export { default as RoomCluster } from './RoomCluster.svelte';
export { default as Tour } from '../hints/Tour.svelte';
export { default as RoomServerNote } from './RoomServerNote.svelte';
export { default as ViewNav } from './ViewNav.svelte';
export { default as Workbench } from './Workbench.svelte';
