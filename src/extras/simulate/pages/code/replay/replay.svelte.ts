/**
 * Plays a recorded run on the timeline. Stepping follows the program and not the servers: it stops at calls, replies,
 * faults and the steps of the account.
 */

import type { EnsembleCommand } from '../../../../../core/ports/command.ts';
import { sid } from '../../../../../core/wire/ids.ts';
import type { ShownFault } from '../../../../../ui/views/cluster/types.ts';
import { activeFaults } from '../../../../lab/pages/lab/labClusterModel.ts';
import { readingMs } from '../../../../../ui/base/util/timeText.ts';
import { ClusterState } from '../../../../../ui/state/clusterState.svelte.ts';
import { RangeControls } from '../../../../../ui/views/timeline/timeControls.ts';
import type { LineMark } from '../editor/lineMarks.ts';
import { readSandboxFilm } from '../sandbox/sandboxFilm.ts';
import type { Recording, Step } from '../sandbox/messages.ts';
import { type ClientMoment, clientsAt, markLines } from './moment.ts';

const SLOWDOWN = 100;
/** A longer gap between two steps is idle time, in which only pings travel. */
const IDLE_GAP_MS = 20;
/** Playback crosses any idle gap in this much real time. */
const IDLE_PLAY_MS = 350;
/**
 * The most real time that one frame can count for. A hidden tab gets no frames, so without this limit playback would
 * jump ahead when the tab is shown again.
 */
const MAX_FRAME_MS = 100;

export class Replay extends RangeControls {
  readonly cluster: ClusterState;
  readonly recording: Recording;
  readonly account: readonly Step[];
  /** Several steps of the account can have the same time, so the time alone does not say which one is shown. */
  #chosenIndex = $state(-1);
  #readingMs = 0;
  /** The times of the steps, in order. */
  readonly #stops: readonly number[];
  readonly #commands: readonly { timeMs: number; command: EnsembleCommand }[];

  /**
   * The time of the latest stop up to the moment shown. The clients and faults below are computed again only when
   * this time changes, and not in every frame.
   */
  readonly stopMs: number = $derived.by(
    () => this.#stops.findLast((stopMs) => stopMs <= this.#atMs) ?? 0,
  );
  readonly clients: readonly ClientMoment[] = $derived.by(() =>
    clientsAt(this.recording, this.stopMs),
  );
  /** The index of the account's latest step up to the moment shown, or -1. */
  readonly stepIndex: number = $derived.by(() =>
    this.account[this.#chosenIndex]?.timeMs === this.#atMs
      ? this.#chosenIndex
      : this.account.findLastIndex(({ timeMs }) => timeMs <= this.#atMs),
  );
  readonly lineMarks: readonly LineMark[] = $derived.by(() => {
    const marks = markLines(this.clients);
    const step = this.account[this.stepIndex];
    if (step?.timeMs !== this.stopMs || step.line === null) return marks;
    // A step's line is marked even if its client has already moved on.
    const { line, client } = step;
    const others = markLines(this.clients.filter(({ id }) => id !== client));
    const isLast = this.stepIndex === this.account.length - 1;
    const isFailed = isLast || this.clients.some((each) => each.id === client && each.isFailed);
    const beside = others.find((mark) => mark.line === line)?.clients ?? [];
    const clients = client === null ? beside : [client, ...beside];
    return [...others.filter((mark) => mark.line !== line), { line, clients, isFailed }];
  });
  readonly faults: readonly ShownFault[] = $derived.by(() =>
    activeFaults(
      this.#commands.filter(({ timeMs }) => timeMs <= this.stopMs),
      this.cluster.servers.map((server) => server.sid),
    ),
  );

  /** @throws Error if the film is invalid */
  constructor(recording: Recording, account: readonly Step[]) {
    const { startMs, endMs } = recording;
    const { records, membership, missedCount } = readSandboxFilm(recording.film);
    const end = (): number => endMs;
    const cluster = new ClusterState(0, membership, end, end);
    super(cluster.playhead, { fromMs: 0, toMs: endMs });
    this.cluster = cluster;
    this.recording = recording;
    this.account = account;
    this.#commands = records.flatMap(({ timeMs, event }) =>
      event.type === 'deed' && event.parsed ? [{ timeMs, command: event.parsed }] : [],
    );
    const times = [
      ...[0, startMs, endMs],
      ...recording.waits.flatMap(({ fromMs, toMs }) => [fromMs, toMs ?? fromMs]),
      ...recording.faults.map(({ fromMs }) => fromMs),
      ...[recording.clients, recording.znodes, recording.output, account, this.#commands]
        .flat()
        .map(({ timeMs }) => timeMs),
    ];
    this.#stops = times
      .sort((a, b) => a - b)
      .filter((each, index) => each <= endMs && each !== times[index - 1]);
    // The film repeats the account as notes, which would crowd the timeline.
    const events = records.filter(({ event }) => event.type !== 'note');
    cluster.addEvents({ sid: sid(0), records: events, missedCount });
    cluster.playhead.slowdown = SLOWDOWN;
    this.show(startMs);
  }

  override show(atMs: number): void {
    this.#readingMs = 0;
    super.show(atMs);
  }

  /** Pauses at a step of the account. */
  showStep(index: number): void {
    this.#chosenIndex = index;
    this.show(this.account[index]?.timeMs ?? this.recording.startMs);
  }

  /** Plays the account from its first step, or else the whole program. */
  play(): void {
    this.showStep(0);
    this.#playAfterReading();
  }

  override step(way: 'next' | 'back', by: 'event' | 'decision'): void {
    if (by === 'event') return super.step(way, by);
    const index = this.stepIndex + (way === 'next' ? 1 : -1);
    const isOnStep = this.account[this.stepIndex]?.timeMs === this.#atMs;
    if (isOnStep && this.account[index]?.timeMs === this.#atMs) return this.showStep(index);
    const toMs = this.#findStop(way);
    this.#chosenIndex = way === 'next' ? this.#firstStepAt(toMs) : -1;
    this.show(toMs);
  }

  /**
   * Advances playback. Idle time is played faster, and playback pauses at each step of the account so that the step
   * can be read.
   */
  override frame(elapsedMs: number): void {
    const { playhead } = this.cluster;
    const watchedMs = Math.min(elapsedMs, MAX_FRAME_MS);
    this.#readingMs -= watchedMs;
    if (this.#readingMs > 0) return;
    const next = this.account[this.stepIndex + 1];
    const gapMs = this.#findStop('next') - this.stopMs;
    const rate = Math.max(1 / playhead.slowdown, gapMs > IDLE_GAP_MS ? gapMs / IDLE_PLAY_MS : 0);
    const limitMs = rate > 1 / playhead.slowdown ? this.stopMs + gapMs : Infinity;
    const toMs = Math.min(this.#atMs + watchedMs * rate, limitMs);
    if (next !== undefined && next.timeMs <= toMs) {
      this.showStep(this.stepIndex + 1);
      if (this.stepIndex < this.account.length - 1) this.#playAfterReading();
    } else if (toMs >= this.seenMs) this.show(toMs);
    else playhead.play(toMs);
  }

  get #atMs(): number {
    return this.cluster.playhead.atMs;
  }

  #playAfterReading(): void {
    const step = this.account[this.stepIndex];
    this.cluster.playhead.play();
    this.#readingMs = step === undefined ? 0 : readingMs(step.text);
  }

  #firstStepAt(atMs: number): number {
    return this.account.findIndex(({ timeMs }) => timeMs === atMs);
  }

  #findStop(way: 'next' | 'back'): number {
    return way === 'next'
      ? (this.#stops.find((stopMs) => stopMs > this.#atMs) ?? this.seenMs)
      : (this.#stops.findLast((stopMs) => stopMs < this.#atMs) ?? 0);
  }
}
