/** The caption that the headline shows for a cluster. Create it while a component initialises. */

import { untrack } from 'svelte';
import type { Caption } from '../../events/caption.ts';
import { describeCluster } from '../../events/describeCluster.ts';
import type { ClusterState } from '../state/clusterState.svelte.ts';
import { CaptionPacer } from './captionPacer.ts';

export class HeadlineState {
  readonly #getCluster: () => ClusterState;
  readonly #pacer = new CaptionPacer();
  /** Null while paused, when the present is shown directly. */
  #paced: Caption | null = $state.raw(null);
  #lastMomentMs = -Infinity;
  #lastCluster: ClusterState | null = null;

  readonly #isPaused: boolean = $derived.by(() => {
    const { isLive, isPlaying } = this.#getCluster().playhead;
    return !isLive && !isPlaying;
  });

  readonly #present: Caption = $derived.by(() => {
    const { scene, timeline, picture, servers, explanations } = this.#getCluster();
    const { membership } = timeline;
    return describeCluster({ scene, membership, picture, servers, explanations }, this.#isPaused);
  });

  /** `isHidden`: the page shows its own message instead. */
  constructor(getCluster: () => ClusterState, isHidden: () => boolean) {
    this.#getCluster = getCluster;
    $effect.pre(() => {
      const cluster = getCluster();
      const present = this.#present;
      // A summary of what just happened is wrong at an earlier moment, or in another run.
      const momentMs = untrack(() => cluster.playhead.atMs);
      if (isHidden() || momentMs < this.#lastMomentMs || cluster !== this.#lastCluster) {
        this.#pacer.reset();
      }
      this.#lastMomentMs = momentMs;
      this.#lastCluster = cluster;
      if (!this.#isPaused) return this.#pace(present);
      this.#paced = null;
      this.#pacer.show(present, performance.now());
      return undefined;
    });
  }

  get caption(): Caption {
    return this.#paced ?? this.#present;
  }

  /** Returns a function that cancels the pending update. */
  #pace(present: Caption): () => void {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const update = (): void => {
      const { caption, recheckMs } = this.#pacer.update(present, performance.now());
      this.#paced = caption;
      if (recheckMs !== null) timer = setTimeout(update, recheckMs);
    };
    update();
    return () => clearTimeout(timer);
  }
}
