/** The parts of the replay player that load on demand. */

export { default as ReplayBanner } from './ReplayBanner.svelte';
export { default as ReplayControls } from './ReplayControls.svelte';
export { default as ReplayDiagram } from './ReplayDiagram.svelte';
export { default as ReplayEvidence } from './ReplayEvidence.svelte';
export { ReplayPlayer } from './replayPlayer.svelte.ts';
export { default as ReplaySteps } from './ReplaySteps.svelte';
