/** What the time bar and its keys move: a run of the lab, or the film of an incident. */

import type { ClusterState } from '../state/clusterState.svelte.ts';

export interface TimeControls {
  readonly cluster: ClusterState;
  /** The latest moment on the bar. */
  readonly seenMs: number;
  /** The moments at which something went wrong. */
  readonly harms: readonly { readonly timeMs: number }[];
  /** Stops at that moment. */
  show(atMs: number): void;
  /** Moves on by `elapsedMs` of real time. */
  frame(elapsedMs: number): void;
  toStart(): void;
  /** Stops at the next event or decision in that direction. */
  step(way: 'next' | 'back', by: 'event' | 'decision'): void;
  /** Plays, or stops. */
  toggle(): void;
  toNextMark(): void;
}
