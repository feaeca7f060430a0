/** Loads the player when a cluster's first replay is requested, and runs it. Create it while a component initialises. */

import { untrack } from 'svelte';
import type { ClusterState } from '../../state/clusterState.svelte.ts';
import type * as Views from './replayViews.ts';
import { rememberFocus } from '../../base/util/keepFocus.ts';
import { loadPart } from '../../base/util/loadPart.ts';

export class ReplayLoader {
  open: { readonly views: typeof Views; readonly player: Views.ReplayPlayer } | null =
    $state.raw(null);
  hasFailed = $state(false);
  #views: typeof Views | null = $state.raw(null);
  #hasStarted = false;

  /** With `isBrief`, each replay has three steps in plain words. */
  constructor(clusterOf: () => ClusterState, { isBrief = false } = {}) {
    const cluster = $derived(clusterOf());
    const isRequested = $derived(cluster.replays.request !== null);
    $effect.pre(() => (isRequested ? rememberFocus() : undefined));
    $effect(() => {
      const { replays } = cluster;
      const [request, views, hasFailed] = [replays.request, this.#views, this.hasFailed];
      untrack(() => {
        if (request === null) this.open = null;
        else if (views !== null) {
          this.open = {
            views,
            player: new views.ReplayPlayer(cluster, request, this.open?.player, isBrief),
          };
        } else if (hasFailed) {
          // The player failed to load, so drop the request. Otherwise the replay could open by
          // itself much later.
          replays.request = null;
        } else if (!this.#hasStarted) void this.#load();
      });
    });
  }

  async #load(): Promise<void> {
    this.#hasStarted = true;
    const onfailure = (): void => void (this.hasFailed = true);
    try {
      this.#views = await loadPart('the replay', () => import('./replayViews.ts'), { onfailure });
      this.hasFailed = false;
    } catch (error) {
      onfailure();
      reportError(error);
    }
  }
}
