/** A film on the cluster: all its events are known from the start, and a moment of it is shown. */

import type { Film } from '../../events/film/film.ts';
import { findElectionSpans } from '../../events/elections.ts';
import { isUserAction } from '../../events/rules.ts';
import { sid } from '../../core/wire/ids.ts';
import { ClusterState } from '../state/clusterState.svelte.ts';
import type { TimeControls } from '../lab/timeControls.ts';

export class FilmState implements TimeControls {
  readonly cluster: ClusterState;
  readonly seenMs: number;
  /** When the test failed. */
  readonly harms: readonly { readonly timeMs: number }[];

  /** Stands at first where the test failed, or at the end. */
  constructor({ records, membership, self, missedCount }: Film) {
    const endMs = records.at(-1)?.timeMs ?? 0;
    this.seenMs = endMs;
    this.harms = records.filter(({ event }) => event.type === 'note' && event.failed);
    this.cluster = new ClusterState(
      self,
      membership,
      () => endMs,
      () => endMs,
    );
    this.cluster.tell({ sid: sid(0), records, missedCount });
    this.show(this.harms.at(-1)?.timeMs ?? endMs);
  }

  show(atMs: number): void {
    this.cluster.playhead.show(atMs);
  }

  frame(elapsedMs: number): void {
    const { playhead } = this.cluster;
    playhead.frame(elapsedMs);
    if ((playhead.momentMs ?? 0) >= this.seenMs) playhead.pause();
  }

  /** At the end it begins again. */
  toggle(): void {
    const { playhead } = this.cluster;
    if (playhead.isPlaying) playhead.pause();
    else if ((playhead.momentMs ?? 0) >= this.seenMs) playhead.play(0);
    else playhead.play();
  }

  step(way: 'next' | 'back', by: 'event' | 'decision'): void {
    this.cluster.playhead.step(way, by);
  }

  toStart(): void {
    this.show(0);
  }

  /** To the next start or end of an election, or the next thing that the test did. */
  toNextMark(): void {
    const { playhead, timeline } = this.cluster;
    const nowMs = playhead.momentMs ?? 0;
    const marks = [
      ...findElectionSpans(timeline.explained).flatMap(({ fromMs, untilMs }) => [
        fromMs,
        untilMs ?? fromMs,
      ]),
      ...timeline.explained
        .filter(({ record }) => isUserAction(record.event))
        .map(({ atMs }) => atMs),
    ];
    this.show(Math.min(...marks.filter((atMs) => atMs > nowMs), this.seenMs));
  }
}
