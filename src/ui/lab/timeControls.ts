/** The controls that `TimeBar` takes. */

import type { ClusterState } from '../state/clusterState.svelte.ts';
import type { TimeControls as Controls } from '../timeline/timeControls.ts';

export interface TimeControls extends Controls {
  readonly cluster: ClusterState;
}
