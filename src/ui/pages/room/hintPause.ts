/** When the guide has to wait. */

import type { HintPause } from '../../panels/guide/hintSteps.ts';
import type { RoomState } from './roomState.svelte.ts';

/**
 * The guide pauses while the past is shown, while a scene is staged, while a change of voters needs
 * two quorums, and while the headline gives advice.
 */
export function findHintPause(room: RoomState, isStaging: boolean): HintPause | null {
  if (room.isPastShown) return 'past';
  if (isStaging) return 'scene';
  if (room.cluster.nextVoters !== null) return 'voterChange';
  return room.advice === null ? null : 'advice';
}
