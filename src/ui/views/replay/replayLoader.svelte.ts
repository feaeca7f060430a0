/** Loads the player when a cluster's first replay is requested, and runs it. Create it while a component initialises. */

import { untrack } from 'svelte';
import type { ClusterState } from '../../state/clusterState.svelte.ts';
import type * as Views from './replayViews.ts';
import { rememberFocus } from './returnFocus.ts';

export class ReplayLoader {
  open: { readonly views: typeof Views; readonly player: Views.ReplayPlayer } | null =
    $state.raw(null);
  hasFailed = $state(false);
  #views: typeof Views | null = $state.raw(null);

  /** With `isBrief`, each replay has three steps in plain words. */
  constructor(clusterOf: () => ClusterState, { isBrief = false } = {}) {
    const cluster = $derived(clusterOf());
    const isRequested = $derived(cluster.replays.request !== null);
    $effect.pre(() => {
      if (!isRequested) return;
      const returnFocus = rememberFocus(
        untrack(() => cluster.replays.request?.isAutomatic === true),
      );
      return () => void returnFocus();
    });
    $effect(() => {
      const { replays } = cluster;
      const [request, views] = [replays.request, this.#views];
      untrack(() => {
        if (request === null) this.open = null;
        else if (views !== null) {
          this.open = {
            views,
            player: new views.ReplayPlayer(cluster, request, this.open?.player, isBrief),
          };
        } else {
          import('./replayViews.ts').then(
            (loaded) => ([this.#views, this.hasFailed] = [loaded, false]),
            () => ([replays.request, this.hasFailed] = [null, true]),
          );
        }
      });
    });
  }
}
