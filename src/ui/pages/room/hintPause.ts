/** When the guide has to wait. */

import type { HintPause } from '../../panels/guide/hintSteps.ts';
import type { RoomState } from './roomState.svelte.ts';

/** The guide gives way to the past, to the faults of a staged scene, to the two quorums of a change, and to advice. */
export function findHintPause(room: RoomState, isStaging: boolean): HintPause | null {
  if (room.isPastShown) return 'past';
  if (isStaging) return 'scene';
  if (room.cluster.nextVoters !== null) return 'voterChange';
  return room.advice === null ? null : 'advice';
}
