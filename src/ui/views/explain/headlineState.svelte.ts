/** The caption that the headline shows for a cluster. Create it while a component initialises. */

import { untrack } from 'svelte';
import type { Caption } from '../../../events/text/caption.ts';
import { describeCluster } from '../../../events/text/describeCluster.ts';
import type { ClusterState } from '../../state/clusterState.svelte.ts';
import { CaptionPacer } from './captionPacer.ts';

interface Inputs {
  readonly cluster: () => ClusterState;
  /** Whether each caption is held long enough to read it. */
  readonly isPaced: () => boolean;
}

export class HeadlineState {
  readonly #inputs: Inputs;
  readonly #pacer = new CaptionPacer();
  /** Null while paused, when the present is shown directly. */
  #paced: Caption | null = $state.raw(null);
  #lastMomentMs = -Infinity;
  #lastCluster: ClusterState | null = null;

  readonly #isPaused: boolean = $derived.by(() => {
    const { isLive, isPlaying } = this.#inputs.cluster().playhead;
    return !isLive && !isPlaying;
  });

  readonly #present: Caption = $derived.by(() => {
    const { scene, timeline, picture, servers, explanations } = this.#inputs.cluster();
    const { membership } = picture;
    const { disabledRule } = timeline;
    const txns = { labels: timeline.labels, logs: this.#inputs.cluster().txnLogs.logs };
    return describeCluster(
      { scene, membership, picture, servers, explanations, disabledRule, txns },
      this.#isPaused,
    );
  });

  constructor(inputs: Inputs) {
    this.#inputs = inputs;
    $effect.pre(() => {
      const cluster = inputs.cluster();
      const present = this.#present;
      // A summary of what just happened is wrong at an earlier moment, or in another run.
      const momentMs = untrack(() => cluster.playhead.atMs);
      if (momentMs < this.#lastMomentMs || cluster !== this.#lastCluster) {
        this.#pacer.reset();
      }
      this.#lastMomentMs = momentMs;
      this.#lastCluster = cluster;
      if (!this.#isPaused && inputs.isPaced()) return this.#pace(present);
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
