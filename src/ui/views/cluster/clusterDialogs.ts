/** The diagram's dialogs. They load together, when the first of them is opened. */

export { default as LinkDetails } from './LinkDetails.svelte';
export { default as PartitionDialog } from './PartitionDialog.svelte';
export { default as ServerDetails } from './ServerDetails.svelte';
