/** The panels that are closed when a room opens. They load together, when the first of them is opened. */

export { default as ConsolePanel } from '../../panels/console/ConsolePanel.svelte';
export { default as DemoTab } from '../../panels/demo/DemoTab.svelte';
export { default as EventList } from '../../views/explain/EventList.svelte';
export { default as MessagesPanel } from '../../views/messages/MessagesPanel.svelte';
export { default as SpeakerPanel } from '../audience/SpeakerPanel.svelte';
export { default as StorageTab } from '../../panels/storage/StorageTab.svelte';
