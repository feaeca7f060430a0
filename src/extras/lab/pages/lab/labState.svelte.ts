/**
 * A simulated run on screen: its recording, the moment shown, and the commands that change it. A Worker plays the run
 * a little ahead of that moment. A command at a past moment forks a branch; looking at another moment changes nothing.
 */

import { prefersReducedMotion } from 'svelte/motion';
import { countLeading } from '../../../../core/base/binarySearch.ts';
import { errorMessage } from '../../../../core/base/errors.ts';
import { sid } from '../../../../core/wire/ids.ts';
import { listElections, type Timeline } from '../../../../events/model/index.ts';
import { parseRecordedCommand } from '../../../../faults/command.ts';
import { Membership } from '../../../../events/recording/index.ts';
import {
  type Branches,
  type BranchView,
  createBranches,
  extendBranch,
  findBranch,
  forkBranch,
  switchBranch,
} from '../../branches.ts';
import { createInitialRun } from '../../../../inspect/runs/initialRun.ts';
import type { LabReply, LabRequest } from '../../labMessages.ts';
import type { RunPosition } from '../../playback.ts';
import { parseRuleId } from '../../rules/parseRuleId.ts';
import type { Run } from '../../../../inspect/runs/run.ts';
import { UNRESOLVED_EVENT_COUNT } from '../../../../inspect/runs/timedCommand.ts';
import { ClusterState } from '../../../../ui/state/clusterState.svelte.ts';
import { clientsAfter } from './clients/clientViews.ts';
import { type EventBatch, Recording, timeOfPosition } from './recording.svelte.ts';
import { hasReached, START } from './runPosition.ts';

/** The part of a Worker that the page uses. */
export interface LabPort {
  postMessage(request: LabRequest): void;
  onmessage: ((event: MessageEvent<LabReply>) => void) | null;
}

/** The moment at which to open a run. */
export interface RunView {
  /** A position, or a time in milliseconds. */
  readonly position: RunPosition | number;
  readonly seenMs: number;
}

/** Simulated time to record ahead of the moment shown. It must contain the next event even in an idle cluster. */
const MIN_AHEAD_MS = 2_000;
const MAX_AHEAD_MS = 60_000;
/** Real time to record ahead, which matters in fast playback. */
const AHEAD_REAL_MS = 2_000;
/**
 * More events are requested once this fraction of the time recorded ahead has been played. Requests stay small,
 * because receiving a large batch takes several frames.
 */
const REFILL_FRACTION = 0.1;
/**
 * The Worker keeps a second simulation at the moment shown, ready for the next command (see
 * `labHost.ts`). It may lag behind by this much simulated time.
 */
const MAX_STANDBY_LAG_MS = 100;

interface PendingRequest {
  readonly id: number;
  readonly disks: Run['disks'];
  /** Returns the branches once the Worker has started `run`. */
  readonly toBranches: (run: Run) => Branches;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

export class LabState {
  /** The run with all its commands, including those after the moment shown. */
  run: Run = $state.raw(createInitialRun());
  branches: Branches = $state.raw(createBranches(this.run));
  readonly #recording = new Recording();
  cluster: ClusterState = $state.raw(this.#createCluster(this.run.setup.participantCount));
  /** Why the last request failed. */
  error: string | null = $state(null);
  /** The latest moment that has been shown. Later events are recorded, but not revealed. */
  seenMs = $state(0);

  /** `violations` and `clientEvents` cover the whole recording, so they include events after `seenMs`. */
  readonly violations = $derived(this.#recording.violations);
  get clientEvents(): Recording['clientEvents'] {
    return this.#recording.clientEvents;
  }

  /** The position whose state the views show. It trails `position` in fast playback (see `Playhead.viewMs`). */
  readonly viewPosition = $derived(
    this.cluster.version >= 0 ? this.positionAt(this.cluster.playhead.viewMs) : START,
  );
  readonly #commandCount = $derived(this.viewPosition.commandCount);
  /** The commands up to the moment shown. */
  readonly executedCommands = $derived(this.run.commands.slice(0, this.#commandCount));
  /** The number of client events up to the moment shown. */
  readonly clientEventCount = $derived(
    countLeading(this.clientEvents, (event) => hasReached(this.viewPosition, event)),
  );
  readonly clients = $derived(clientsAfter(this.clientEvents.slice(0, this.clientEventCount)));
  /** The status of a membership change at the moment shown, until the next command. */
  readonly change = $derived.by(() => {
    const { changes } = this.#recording;
    if (changes.length === 0) return null;
    const position = this.viewPosition;
    const last = changes.findLast((change) => hasReached(position, change));
    return last?.commandCount === position.commandCount ? last.status : null;
  });

  readonly #port: LabPort;
  #requestCount = 0;
  #pending: PendingRequest | null = null;
  /** Runs requests one at a time, because each starts from the position that the previous one led to. */
  #queue: Promise<void> = Promise.resolve();
  /** How far the Worker has been asked to play. */
  #requestedMs = 0;
  /** The moment at which the Worker expects the next command. */
  #preparedMs = -Infinity;
  /** The time (`#seekMs`) and the view (`#pendingView`) to show as soon as the Worker has recorded that far. */
  #seekMs: number | null = null;
  #pendingView: RunView | null = null;
  /** Where the Worker started the pending request, until its first events arrive. */
  #startedAt: RunPosition | null = null;

  /** With `run` null, nothing is played until `open` is called. */
  constructor(port: LabPort, run: Run | null = createInitialRun(), view: RunView | null = null) {
    this.#port = port;
    port.onmessage = ({ data }) => this.#receive(data);
    if (run === null) return;
    this.run = run;
    void this.open(run, undefined, view);
  }

  get position(): RunPosition {
    return this.positionAt(this.cluster.playhead.momentMs ?? 0);
  }

  get nextCommandMs(): number | undefined {
    return this.run.commands[this.position.commandCount]?.timeMs;
  }

  get view(): BranchView {
    return { position: this.position, seenMs: this.seenMs };
  }

  /** The messages in flight between clients and servers. */
  get clientMessages(): ReturnType<Recording['messagesAt']> {
    return this.#recording.messagesAt(this.position);
  }

  positionAt(atMs: number): RunPosition {
    return this.#recording.positionAt(this.cluster.timeline, atMs);
  }

  /** Replaces the run. Resolves once `view` is shown, or with `error` set. */
  open(run: Run, branches = createBranches(run), view: RunView | null = null): Promise<void> {
    return this.#enqueue(() => this.#open(run, branches, view));
  }

  /** Returns to another branch, at the moment where the user left it. */
  async switchToBranch(id: number): Promise<void> {
    const branch = findBranch(this.branches, id);
    if (branch === null || id === this.branches.current) return;
    await this.open(branch.run, switchBranch(this.branches, id, this.view), branch.lastView);
  }

  /**
   * Runs a command such as `crash 3` at the moment shown. If that moment is in the past, a new
   * branch starts there and the old branch is kept. A null command only starts the branch. Resolves
   * once the command is shown, or with `error` set.
   */
  execute(command: string | null): Promise<void> {
    return this.#enqueue(async () => {
      const { view } = this;
      const isPast =
        (this.cluster.playhead.momentMs ?? 0) < this.seenMs ||
        view.position.commandCount < this.run.commands.length;
      if (changesMembers(command) && this.run.setup.reconfig !== true) await this.#enableReconfig();
      const { position } = this;
      this.#requestedMs = position.timeMs + MIN_AHEAD_MS;
      this.#pendingView = null;
      return this.#request(
        { type: 'execute', id: ++this.#requestCount, position, command, aheadMs: MIN_AHEAD_MS },
        (run) => (isPast ? forkBranch(this.branches, run, view) : extendBranch(this.branches, run)),
      );
    });
  }

  executeAndPlay(command: string): void {
    void this.execute(command).then(() => this.autoplay());
  }

  /** Starts playback, unless the last request failed or the user prefers reduced motion. */
  autoplay(): void {
    if (this.error === null && !prefersReducedMotion.current) this.cluster.playhead.play();
  }

  /**
   * Pauses at a time in milliseconds or at a position. If the Worker has not recorded that moment yet, it is shown
   * once its events arrive.
   */
  show(moment: number | RunPosition): void {
    const { playhead, timeline } = this.cluster;
    const atMs = typeof moment === 'number' ? moment : timeOfPosition(timeline, moment);
    this.#seekMs = atMs > this.#recording.end.timeMs ? atMs : null;
    playhead.show(atMs);
    this.#recordAhead();
  }

  /** Goes to the moment just after the servers were started. */
  toStart(): void {
    this.show({ ...START, commandCount: 1 });
  }

  step(direction: 'next' | 'back', by: 'event' | 'decision'): void {
    this.#seekMs = null;
    this.cluster.playhead.step(direction, by);
    this.#recordAhead();
  }

  toggle(): void {
    const { playhead } = this.cluster;
    if (playhead.isPlaying) playhead.pause();
    else playhead.play();
  }

  /** Advances playback by `elapsedMs` of real time. */
  frame(elapsedMs: number): void {
    this.cluster.playhead.frame(elapsedMs);
    this.#recordAhead();
  }

  /**
   * Marks the moment shown as seen, and asks the Worker to play further if too little is recorded ahead of that
   * moment.
   */
  #recordAhead(): void {
    const { momentMs, slowdown, isPlaying } = this.cluster.playhead;
    const shownMs = momentMs ?? 0;
    if (shownMs > this.seenMs) this.seenMs = shownMs;
    this.#prepareCommand(shownMs);
    if (isPlaying) this.#seekMs = null;
    const aheadMs = Math.min(MAX_AHEAD_MS, Math.max(MIN_AHEAD_MS, AHEAD_REAL_MS / slowdown));
    const neededMs = Math.max(shownMs, this.#seekMs ?? 0);
    if (neededMs + aheadMs * (1 - REFILL_FRACTION) <= this.#requestedMs) return;
    this.#requestedMs = neededMs + aheadMs;
    this.#port.postMessage({ type: 'playUntil', untilMs: this.#requestedMs });
  }

  #prepareCommand(shownMs: number): void {
    // Send no position while a request is pending. The Worker may already have replaced the run
    // that the position belongs to.
    if (this.#pending !== null || shownMs < this.#preparedMs + MAX_STANDBY_LAG_MS) return;
    this.#preparedMs = shownMs;
    this.#port.postMessage({ type: 'prepare', position: this.position });
  }

  /** Ends the pending request, with an error if the Worker refused it. */
  #settle(error?: Error): void {
    if (error === undefined) this.#pending?.resolve();
    else this.#pending?.reject(error);
    this.#pending = null;
    this.#preparedMs = -Infinity;
    this.#prepareCommand(this.cluster.playhead.momentMs ?? 0);
  }

  #open(run: Run, branches: Branches, view: RunView | null): Promise<void> {
    const untilMs = (view?.seenMs ?? 0) + MIN_AHEAD_MS;
    this.#requestedMs = untilMs;
    this.#pendingView = view;
    return this.#request({ type: 'open', id: ++this.#requestCount, run, untilMs }, () => branches);
  }

  /** Replays the run with `reconfig=on`, up to the moment shown. */
  #enableReconfig(): Promise<void> {
    const { view, branches } = this;
    const run = { ...this.run, setup: { ...this.run.setup, reconfig: true } };
    if (run.setup.participantCount > 1) return this.#open(run, branches, view);
    // With `reconfig=on`, a single server is no longer standalone and produces different events. So the commands'
    // event counts are invalid, and only their times are kept.
    const commands = run.commands.map((each) => ({ ...each, eventCount: UNRESOLVED_EVENT_COUNT }));
    return this.#open({ ...run, commands }, branches, { ...view, position: view.position.timeMs });
  }

  #createCluster(voterCount: number): ClusterState {
    const endMs = (): number => this.#recording.end.timeMs;
    return new ClusterState(0, Membership.ofCount(voterCount), endMs, endMs);
  }

  #enqueue(send: () => Promise<void>): Promise<void> {
    this.#queue = this.#queue.then(send).then(
      () => void (this.error = null),
      (error: unknown) => void (this.error = errorMessage(error)),
    );
    return this.#queue;
  }

  #request(
    request: Extract<LabRequest, { id: number }>,
    toBranches: PendingRequest['toBranches'],
  ): Promise<void> {
    const { disks } = request.type === 'open' ? request.run : this.run;
    return new Promise((resolve, reject) => {
      this.#pending = { id: request.id, disks, toBranches, resolve, reject };
      this.#port.postMessage(request);
    });
  }

  #receive(reply: LabReply): void {
    if (reply.type === 'events') return this.#record(reply);
    const pending = this.#pending;
    if (reply.id !== pending?.id) return;
    if (reply.type === 'started') this.#start(reply.run, reply.position, pending);
    else this.#settle(new Error(reply.message));
  }

  #start(run: Run, position: RunPosition, { disks, toBranches }: PendingRequest): void {
    const { timeline, playhead } = this.cluster;
    if (run.setup.participantCount === timeline.options.membership.voterCount) {
      if (hasReached(START, position)) this.cluster.clear();
      else this.cluster.truncate(timeOfPosition(timeline, position));
    } else {
      this.cluster = this.#createCluster(run.setup.participantCount);
      this.cluster.playhead.slowdown = playhead.slowdown;
      if (playhead.isPlaying) this.cluster.playhead.play();
    }
    this.cluster.timeline.disabledRule = parseRuleId(run.setup.withoutRule);
    this.run = disks === undefined ? run : { ...run, disks };
    this.branches = toBranches(this.run);
    this.#recording.cut(position);
    this.#startedAt = position;
    this.#seekMs = null;
    this.seenMs = 0;
    if (this.#pendingView !== null) this.cluster.playhead.show(0);
  }

  #record(batch: EventBatch): void {
    this.#recording.add(batch);
    this.cluster.addEvents({ sid: sid(0), records: batch.records, missedCount: 0 });
    if (this.#startedAt === null) {
      if (this.#seekMs !== null) this.show(this.#seekMs);
    } else if (this.#pendingView === null) this.#showStart(this.#startedAt);
    else if (batch.position.timeMs >= this.#pendingView.seenMs) this.#showView(this.#pendingView);
  }

  #showView({ position, seenMs }: RunView): void {
    this.#startedAt = null;
    this.seenMs = seenMs;
    this.show(position);
    this.#settle();
  }

  /** Shows the beginning of a new run, or the effect of a command. */
  #showStart(position: RunPosition): void {
    const { playhead, timeline } = this.cluster;
    const isNewRun = position.commandCount === 0;
    // A run with imported data opens at the moment when a server first serves. Wait for that event, but no further
    // than the Worker was asked to play.
    const awaitsData =
      isNewRun && this.run.disks !== undefined && servingMs(timeline) === undefined;
    if (awaitsData && this.#recording.end.timeMs < this.#requestedMs) return;
    this.#startedAt = null;
    const { isPlaying } = playhead;
    const firstMs = isNewRun ? openingMs(timeline, this.run) : undefined;
    this.show(firstMs ?? { ...position, commandCount: position.commandCount + 1 });
    if (isPlaying) playhead.play();
    this.#settle();
  }
}

const changesMembers = (line: string | null): boolean =>
  line !== null && 'members' in (parseRecordedCommand(line) ?? {});

/** A new run opens at its first election. If it will not play by itself, it opens at the election's result. */
function openingMs(timeline: Timeline, { disks }: Run): number | undefined {
  if (prefersReducedMotion.current || disks !== undefined) return servingMs(timeline);
  return listElections(timeline.explained).elections[0]?.fromMs;
}

const servingMs = ({ explained }: Timeline): number | undefined =>
  explained.find(({ record: { event } }) => event.type === 'serving' && event.serving)?.atMs;
