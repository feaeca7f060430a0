/** An open replay: its steps, the one that is shown, and playback. Create it inside an effect, which then owns it. */

import { untrack } from 'svelte';
import { prefersReducedMotion } from 'svelte/motion';
import {
  briefReplay,
  buildReplay,
  durationText,
  type Replay,
  type ReplayStep,
} from '../../../events/narration/index.ts';
import { readingMs } from '../../base/util/timeText.ts';
import type { ClusterState } from '../../state/clusterState.svelte.ts';
import type { ReplayRequest } from '../../state/replays.svelte.ts';
import { eachFrame } from '../../base/util/eachFrame.ts';

/** A hidden tab has no frames, and playback continues where it stopped. */
const MAX_FRAME_MS = 1_000;
/**
 * A replay that is opened right after its events is rebuilt after this time, to include the reports
 * that were still in flight.
 */
const LATE_REPORTS_MS = 1_000;
/** A press of Next this soon after playback has moved on was meant for the step before. */
const REACTION_MS = 2_000;

export class ReplayPlayer {
  readonly cluster: ClusterState;
  readonly request: ReplayRequest;
  replay: Replay;
  index = $state(0);
  isPlaying = $state(false);

  readonly step: ReplayStep = $derived.by(() => {
    const step = this.replay.steps[this.index];
    if (step === undefined) throw new Error(`The replay has no step ${this.index}`);
    return step;
  });
  readonly isAtEnd: boolean = $derived.by(() => this.index === this.replay.steps.length - 1);
  readonly stepMs: number = $derived.by(() => {
    const { title, detail, evidence } = this.step;
    const note =
      evidence.kind === 'logs'
        ? (evidence.reason?.text ?? '')
        : 'text' in evidence
          ? evidence.text
          : '';
    return readingMs(`${title} ${detail} ${note}`);
  });

  /** Where the page was before the replay. Null is live. */
  readonly #origin: { readonly momentMs: number | null; readonly isPlaying: boolean };
  #shownMs: number | null = null;
  #advancedMs = -Infinity;

  /** `previous` is a replay that this one replaces. */
  constructor(
    cluster: ClusterState,
    request: ReplayRequest,
    previous?: ReplayPlayer,
    isBrief = false,
  ) {
    const { playhead, replays, timeline } = cluster;
    const build = (): Replay => {
      const replay = buildReplay(timeline, request.subject, cluster.timeControls?.seenMs);
      return isBrief ? briefReplay(replay) : replay;
    };
    this.cluster = cluster;
    this.request = request;
    this.#origin = previous
      ? previous.#origin
      : { momentMs: playhead.momentMs, isPlaying: playhead.isPlaying };
    const { readHostsStep } = request;
    const first = readHostsStep?.();
    this.replay = $state.raw(first?.replay ?? build());
    this.index = first?.index ?? 0;
    this.isPlaying = !this.isFollowing && (request.isAutomatic || !prefersReducedMotion.current);

    // A guest may look at other steps until the host moves on.
    $effect(() => {
      const hostsStep = readHostsStep?.();
      if (hostsStep === undefined) return;
      this.replay = hostsStep.replay;
      untrack(() => this.show(hostsStep.index));
    });
    $effect(() => {
      const { title, detail, atMs } = this.step;
      replays.narration = { title: `${title}.`, detail };
      untrack(() => this.#seek(atMs));
      return () => (replays.narration = null);
    });
    // Close the replay if anything else moves the playhead.
    $effect(() => {
      if (playhead.momentMs !== this.#shownMs || playhead.isPlaying) replays.request = null;
    });
    $effect(() => {
      if (!this.isPlaying || this.index < 0) return;
      let playedMs = 0;
      return eachFrame((elapsedMs) => {
        playedMs += Math.min(elapsedMs, MAX_FRAME_MS);
        if (playedMs >= this.stepMs) this.#advance();
      });
    });
    $effect(() => {
      const timer = setTimeout(() => {
        if (this.index === 0 && !this.isFollowing) this.replay = build();
      }, LATE_REPORTS_MS);
      return () => clearTimeout(timer);
    });
  }

  /** Whether the host chooses the steps. */
  get isFollowing(): boolean {
    return this.request.readHostsStep !== undefined;
  }

  /** The number of the host's step, if this guest is looking at another step. */
  get hostsOtherStep(): number | null {
    const index = this.request.readHostsStep?.().index ?? this.index;
    return index === this.index ? null : index + 1;
  }

  /** The step's real time since the first one. */
  timeOf({ atMs }: ReplayStep): string {
    return durationText(atMs - (this.replay.steps[0]?.atMs ?? atMs));
  }

  /** Pauses at the step with this index. */
  show(index: number): void {
    this.isPlaying = false;
    this.#advancedMs = -Infinity;
    this.index = Math.max(0, Math.min(index, this.replay.steps.length - 1));
  }

  next(): void {
    if (this.isPlaying && performance.now() - this.#advancedMs < REACTION_MS) this.show(this.index);
    else if (this.isAtEnd) this.close();
    else this.show(this.index + 1);
  }

  toggle(): void {
    if (!this.isPlaying && this.isAtEnd) this.index = 0;
    this.isPlaying = !this.isPlaying;
  }

  /**
   * Returns to the moment that the page showed before the replay. A simulation that opened the
   * replay automatically continues playing.
   */
  close(): void {
    const { playhead, replays } = this.cluster;
    const { momentMs, isPlaying } = this.#origin;
    replays.request = null;
    if (playhead.hasPresent || momentMs === null) return playhead.live();
    this.#seek(this.request.isAutomatic ? (this.replay.steps.at(-1)?.atMs ?? momentMs) : momentMs);
    if (isPlaying) playhead.play();
  }

  #advance(): void {
    this.#advancedMs = performance.now();
    if (!this.isAtEnd) this.index++;
    else if (this.request.isAutomatic && !this.isFollowing) this.close();
    else this.isPlaying = false;
  }

  #seek(atMs: number): void {
    const { timeControls, playhead } = this.cluster;
    (timeControls ?? playhead).show(atMs);
    this.#shownMs = playhead.momentMs;
  }
}
