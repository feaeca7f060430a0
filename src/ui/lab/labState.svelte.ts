/**
 * The state of a run in the lab: what its Worker has recorded, the shown moment, and the actions there. An action at a past
 * moment drops everything after it. Looking at another moment changes nothing.
 */

import { prefersReducedMotion } from 'svelte/motion';
import { errorMessage } from '../../core/base/errors.ts';
import {
  type Branches,
  findBranch,
  createBranches,
  extendBranch,
  forkBranch,
  switchBranch,
  type BranchView,
} from '../../lab/branches.ts';
import { Membership } from '../../events/membership.ts';
import type { TimedCommand } from '../../lab/timedCommand.ts';
import { createInitialRun } from '../../lab/initialRun.ts';
import type {
  ViolationReport,
  LabClientRecord,
  LabRecord,
  LabReply,
  LabRequest,
} from '../../lab/labMessages.ts';
import type { RunPosition } from '../../lab/playback.ts';
import type { ClientViolation } from '../../lab/rules/clientViolation.ts';
import type { Run, RunSetup } from '../../lab/runText.ts';
import { findElectionSpans } from '../../events/elections.ts';
import { isUserAction } from '../../events/rules.ts';
import type { Timeline } from '../../events/timeline.ts';
import type { ProbeRecord } from '../../core/ports/probe.ts';
import { sid } from '../../core/wire/ids.ts';
import { ClusterState } from '../state/clusterState.svelte.ts';
import { clientsAfter, type ClientView } from './clients/clientViews.ts';
import { type ClientMessage, ClientMessageLog } from './clients/clientMessageLog.ts';
import { hasReached } from './runPosition.ts';

/** The part of a Worker that the page uses. */
export interface LabPort {
  postMessage(request: LabRequest): void;
  onmessage: ((event: MessageEvent<LabReply>) => void) | null;
}

/** Virtual time recorded ahead of the shown moment. Enough to contain the next event even if little happens. */
const MIN_AHEAD_MS = 2_000;
const MAX_AHEAD_MS = 60_000;
/** The same in real time, for playing faster than that. */
const AHEAD_REAL_MS = 2_000;

const START: RunPosition = { eventCount: 0, commandCount: 0, timeMs: 0 };

/** What to show of a run as soon as that is recorded: a place, or a time in milliseconds. */
export interface RunView {
  readonly position: RunPosition | number;
  /** The latest moment that anybody has seen. */
  readonly seenMs: number;
}

interface Asked {
  readonly id: number;
  /** The run that is opened or changed. */
  readonly run: Run;
  /** Returns the branches after the run has started. */
  readonly branches: (run: Run) => Branches;
  readonly done: () => void;
  readonly refused: (problem: Error) => void;
}

export class LabState {
  /** The run with all actions up to the end of the recording. */
  run: Run = $state.raw(createInitialRun());
  cluster: ClusterState = $state.raw(this.#newStage(3));
  /** All versions of the run. */
  branches: Branches = $state.raw(createBranches(createInitialRun()));
  /** Why the last thing could not be done. */
  error: string | null = $state(null);
  /** As far as it is recorded. */
  invariantViolations: readonly ViolationReport[] = $state.raw([]);
  /** What clients did and were told, as far as it is recorded. */
  get clientEvents(): readonly LabClientRecord[] {
    return this.#newsVersion >= 0 ? this.#news : [];
  }
  /** Grows in place, since a client under load makes tens of thousands. The version tells the page. */
  #news: LabClientRecord[] = [];
  #newsVersion = $state(0);
  readonly #mailbox = new ClientMessageLog();
  /** The violations that clients have observed in the recorded part of the run. */
  violations: readonly ClientViolation[] = $state.raw([]);
  /** The latest moment that anybody has seen: what lies behind it is recorded, and nobody knows it yet. */
  seenMs = $state(0);
  /** How much of the script had been done at the moment that is shown, */
  readonly #deedCount: number = $derived(
    this.cluster.version >= 0 ? this.position.commandCount : 0,
  );
  /** and what that was. */
  readonly executedCommands: readonly TimedCommand[] = $derived(
    this.run.commands.slice(0, this.#deedCount),
  );
  readonly #newsCount = $derived(this.clientEventCount);
  /** What each client knows at the shown moment. */
  readonly clients: readonly ClientView[] = $derived(
    clientsAfter(this.clientEvents.slice(0, this.#newsCount)),
  );
  /** When each event happened, the first at 0. */
  #eventTimes: number[] = [];
  #recorded: RunPosition = START;
  #wantedMs = 0;
  /** To be shown as soon as it is recorded. */
  #aimMs: number | null = null;
  #wishCount = 0;
  readonly #line: LabPort;
  #asked: Asked | null = null;
  /** The place of an action that has started, until its first events arrive. */
  #arriving: RunPosition | null = null;
  /** The view to show as soon as it is recorded. */
  #wantedView: RunView | null = null;
  /** Settles when the last action is done. Each one starts at the place to which the one before has led. */
  #last: Promise<void> = Promise.resolve();

  constructor(line: LabPort, run: Run = createInitialRun(), view: RunView | null = null) {
    this.#line = line;
    line.onmessage = ({ data }) => this.#hear(data);
    this.run = run;
    void this.open(run, undefined, view);
  }

  /** For `TimeControls`. */
  get harms(): readonly ClientViolation[] {
    return this.violations;
  }

  /** The run's place at the shown moment. */
  get position(): RunPosition {
    return this.positionAt(this.cluster.playhead.momentMs ?? 0);
  }

  /** News known at the shown moment. */
  get clientEventCount(): number {
    const { position, clientEvents: news } = this;
    let low = 0;
    let high = news.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const each = news[middle];
      if (each !== undefined && hasReached(position, each)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Messages between clients and servers that are on their way at the shown moment. */
  get clientMessages(): readonly ClientMessage[] {
    return this.#newsVersion >= 0 ? this.#mailbox.at(this.position) : [];
  }

  /** Starts another run and drops the present recording. Later actions wait until `view` is shown. */
  open(
    run: Run,
    branches: Branches = createBranches(run),
    view: RunView | null = null,
  ): Promise<void> {
    return this.#next(() => {
      const { participantCount } = run.setup;
      if (participantCount !== this.cluster.timeline.membership.voterCount) {
        const { slower } = this.cluster.playhead;
        this.cluster = this.#newStage(participantCount);
        this.cluster.playhead.slower = slower;
      }
      this.#wantedMs = (view?.seenMs ?? 0) + MIN_AHEAD_MS;
      this.#wantedView = view;
      return this.#ask(
        run,
        (id) => ({ type: 'open', id, run, untilMs: this.#wantedMs }),
        () => branches,
      );
    });
  }

  /** Starts from the beginning with another setup. */
  async restart(setup: Partial<RunSetup>): Promise<void> {
    const { isPlaying } = this.cluster.playhead;
    await this.open(createInitialRun({ ...this.run.setup, ...setup }, this.run.disks));
    if (isPlaying) this.cluster.playhead.play();
  }

  /** Returns to another branch, at the place where the user left it. */
  async switchToBranch(id: number): Promise<void> {
    const branch = findBranch(this.branches, id);
    if (branch === null || id === this.branches.current) return;
    await this.open(branch.run, switchBranch(this.branches, id, this.#view), branch.lastView);
  }

  /**
   * Runs a command at the shown moment, in the form of the run's text: `crash 3`. Everything after that moment is dropped, but
   * remains in a branch of its own. Null only drops it. After an error, `problem` says why.
   */
  execute(command: string | null): Promise<void> {
    return this.#next(() => {
      const { position } = this;
      const view = this.#view;
      const isPast = this.#isPast;
      this.#wantedMs = position.timeMs + MIN_AHEAD_MS;
      this.#wantedView = null;
      return this.#ask(
        this.run,
        (id) => ({ type: 'execute', id, position, command, aheadMs: MIN_AHEAD_MS }),
        (run) => (isPast ? forkBranch(this.branches, run, view) : extendBranch(this.branches, run)),
      );
    });
  }

  /** The same for who wants to see what comes of it, unless less motion was asked for. */
  executeAndPlay(command: string): void {
    void this.execute(command).then(() => {
      if (this.error === null && !prefersReducedMotion.current) this.cluster.playhead.play();
    });
  }

  #next(ask: () => Promise<void>): Promise<void> {
    this.#last = this.#last.then(ask).then(
      () => {
        this.error = null;
      },
      (error: unknown) => {
        this.error = errorMessage(error);
      },
    );
    return this.#last;
  }

  /** Stops there: at a time in milliseconds, or at a place of the run. What is not recorded yet is shown when it is. */
  show(moment: number | RunPosition): void {
    const atMs = typeof moment === 'number' ? moment : this.#momentOf(moment);
    this.#aimMs = atMs > this.#recorded.timeMs ? atMs : null;
    this.cluster.playhead.show(atMs);
    this.#see();
  }

  /** Goes to the moment just after the servers were started. */
  toStart(): void {
    this.show({ ...START, commandCount: 1 });
  }

  /** Pauses at the next event or decision in that direction. */
  step(way: 'next' | 'back', by: 'event' | 'decision'): void {
    this.#aimMs = null;
    this.cluster.playhead.step(way, by);
    this.#see();
  }

  toggle(): void {
    const { playhead } = this.cluster;
    if (playhead.isPlaying) playhead.pause();
    else playhead.play();
  }

  /** Pauses at the next start or end of an election, at the next action, or else at the latest seen moment. */
  toNextMark(): void {
    const { playhead, timeline } = this.cluster;
    const fromMs = playhead.momentMs ?? 0;
    const { explained } = timeline;
    const marks = [
      ...findElectionSpans(explained).flatMap(({ fromMs: from, untilMs }) => [
        from,
        untilMs ?? from,
      ]),
      ...explained.filter(({ record }) => isUserAction(record.event)).map(({ atMs }) => atMs),
    ];
    const next = Math.min(...marks.filter((atMs) => atMs > fromMs), this.seenMs);
    this.show(Math.max(fromMs, next));
  }

  /** Moves on by `elapsedMs` of real time. */
  frame(elapsedMs: number): void {
    this.cluster.playhead.frame(elapsedMs);
    this.#see();
  }

  /** Converts a moment to a place, which is exact even if many events have the same time. */
  positionAt(momentMs: number): RunPosition {
    const { last, next } = this.cluster.timeline.around(momentMs);
    const [before, after] = [countsOf(last), countsOf(next)];
    // The timeline spreads the events of one instant a little, which does not make them later.
    const isBetween = next === null || momentMs < next.timeMs;
    const timeMs = isBetween ? Math.max(momentMs, last?.timeMs ?? 0) : (last?.timeMs ?? 0);
    const silent = isBetween ? firstAfter(this.#eventTimes, timeMs) : 0;
    const commandCount = before?.commandCount ?? 0;
    // Something that is done by hand comes between two events, and changes the count of neither.
    const isDeed = after !== null && after.commandCount > commandCount;
    const most = after === null ? Infinity : after.eventCount - (isDeed ? 0 : 1);
    return {
      eventCount: Math.max(before?.eventCount ?? 0, Math.min(silent, most)),
      commandCount,
      timeMs,
    };
  }

  #momentOf({ eventCount, commandCount, timeMs }: RunPosition): number {
    const { timeline } = this.cluster;
    const had = (record: ProbeRecord): boolean => {
      const counts = countsOf(record);
      return (
        counts === null || (counts.eventCount <= eventCount && counts.commandCount <= commandCount)
      );
    };
    const { atMs, nextMs } = timeline.lastOf(had);
    return Math.max(atMs, timeMs < nextMs ? timeMs : atMs);
  }

  get #view(): BranchView {
    return { position: this.position, seenMs: this.seenMs };
  }

  /** Whether the run has later seen moments or later actions than the shown moment. */
  get #isPast(): boolean {
    const shownMs = this.cluster.playhead.momentMs ?? 0;
    return shownMs < this.seenMs || this.position.commandCount < this.run.commands.length;
  }

  #see(): void {
    const { momentMs, slower } = this.cluster.playhead;
    const shownMs = momentMs ?? 0;
    if (shownMs > this.seenMs) this.seenMs = shownMs;
    if (this.cluster.playhead.isPlaying) this.#aimMs = null;
    const aheadMs = Math.min(MAX_AHEAD_MS, Math.max(MIN_AHEAD_MS, AHEAD_REAL_MS / slower));
    // Asks for more when half of the recorded time ahead is used up.
    const neededMs = Math.max(shownMs, this.#aimMs ?? 0);
    if (neededMs + aheadMs / 2 <= this.#wantedMs) return;
    this.#wantedMs = neededMs + aheadMs;
    this.#line.postMessage({ type: 'playUntil', untilMs: this.#wantedMs });
  }

  #newStage(voterCount: number): ClusterState {
    const endMs = (): number => this.#recorded.timeMs;
    return new ClusterState(0, Membership.ofCount(voterCount), endMs, endMs);
  }

  #ask(run: Run, wishOf: (id: number) => LabRequest, branches: Asked['branches']): Promise<void> {
    const id = ++this.#wishCount;
    return new Promise((done, refused) => {
      this.#asked = { id, run, branches, done, refused };
      this.#line.postMessage(wishOf(id));
    });
  }

  #hear(reply: LabReply): void {
    if (reply.type === 'events') this.#record(reply);
    else if (reply.type === 'started') this.#begin(reply);
    else if (reply.id === this.#asked?.id) this.#asked.refused(new Error(reply.message));
  }

  #begin({ id, run: played, position }: Extract<LabReply, { type: 'started' }>): void {
    const disks = this.#asked?.run.disks;
    const run = disks === undefined ? played : { ...played, disks };
    const { timeline } = this.cluster;
    this.cluster.replace(timeline.until(this.#momentOf(position)));
    this.run = run;
    this.#eventTimes.length = Math.min(this.#eventTimes.length, position.eventCount);
    this.#news = this.#news.filter((each) => hasReached(position, each));
    this.#mailbox.cut(position);
    this.#newsVersion++;
    this.invariantViolations = this.invariantViolations.filter(
      ({ timeMs }) => timeMs < position.timeMs,
    );
    this.#recorded = position;
    this.#arriving = id === this.#asked?.id ? position : null;
    this.#aimMs = null;
    this.seenMs = 0;
    if (id === this.#asked?.id) this.branches = this.#asked.branches(run);
  }

  #record(batch: Extract<LabReply, { type: 'events' }>): void {
    const { records, clientEvents, segments, broken, violations, eventTimes, position } = batch;
    for (const timeMs of eventTimes) this.#eventTimes.push(timeMs);
    this.#mailbox.add(segments);
    if (clientEvents.length > 0 || segments.length > 0) this.#addNews(clientEvents);
    if (violations.length > 0 || this.violations.length > 0) this.violations = violations;
    if (broken.length > 0) this.invariantViolations = [...this.invariantViolations, ...broken];
    this.#recorded = position;
    this.cluster.tell({ sid: sid(0), records, missedCount: 0 });
    if (this.#arriving !== null) {
      if (this.#isReady(this.#arriving)) this.#arrive(this.#arriving);
    } else if (this.#aimMs !== null) this.show(this.#aimMs);
    if (this.#wantedView !== null && position.timeMs >= this.#wantedView.seenMs) {
      this.#comeBack(this.#wantedView);
    }
  }

  #addNews(news: readonly LabClientRecord[]): void {
    for (const each of news) this.#news.push(each);
    this.#newsVersion++;
  }

  #comeBack({ position, seenMs }: RunView): void {
    this.#wantedView = null;
    this.seenMs = seenMs;
    this.show(position);
    this.#asked?.done();
  }

  /** Old data is shown when somebody serves it, if that happens soon. */
  #isReady(position: RunPosition): boolean {
    if (position.commandCount > 0 || this.run.disks === undefined) return true;
    return (
      servingFrom(this.cluster.timeline) !== undefined || this.#recorded.timeMs >= this.#wantedMs
    );
  }

  /** Shows the result of an action as soon as its first events have arrived. */
  #arrive(position: RunPosition): void {
    this.#arriving = null;
    const { playhead, timeline } = this.cluster;
    const { isPlaying } = playhead;
    const openingMs = position.commandCount === 0 ? openingOf(timeline, this.run) : undefined;
    this.show(openingMs ?? { ...position, commandCount: position.commandCount + 1 });
    if (isPlaying) playhead.play();
    if (this.#wantedView === null) this.#asked?.done();
  }
}

/** What comes before the first election is of little interest, and a picture that stands shows what it led to. */
function openingOf(timeline: Timeline, { disks }: Run): number | undefined {
  if (prefersReducedMotion.current || disks !== undefined) return servingFrom(timeline);
  return findElectionSpans(timeline.explained)[0]?.fromMs;
}

const servingFrom = ({ explained }: Timeline): number | undefined =>
  explained.find(({ record: { event } }) => event.type === 'serving' && event.serving)?.atMs;

const countsOf = (record: ProbeRecord | null): LabRecord | null =>
  record !== null && 'eventCount' in record ? (record as LabRecord) : null;

/** The number of `times` up to `timeMs`. They must be in order. */
function firstAfter(times: readonly number[], timeMs: number): number {
  let low = 0;
  let high = times.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((times[middle] ?? Infinity) <= timeMs) low = middle + 1;
    else high = middle;
  }
  return low;
}
