/**
 * Handles the page's requests in the lab Worker. It plays a run in slices, so that a new request can interrupt an old
 * one, and reports the run's events. Pure: the caller supplies the scheduler.
 *
 * The page needs events from beyond the moment it shows, so the simulation that records them runs ahead. A new
 * command must execute at the moment shown, but a simulation can be neither rewound nor copied. So a second
 * simulation, the standby, advances to the moment shown whenever the Worker is idle. A command executes in the
 * standby, which then becomes the recorder. If the standby is already past the command's moment, the run is replayed
 * from its start.
 */

import type { ProbeRecord } from '../../core/ports/probe.ts';
import { PacketType } from '../../core/wire/quorumPackets.ts';
import { copyPacketPayload } from '../../events/recording/index.ts';
import { type RawSegmentEvent, decodeSegment } from './clientSegments.ts';
import type {
  LabChangeRecord,
  LabSegmentRecord,
  LabClientRecord,
  LabRecord,
  LabReply,
  LabRequest,
} from './labMessages.ts';
import type { LabListener } from './labWorld.ts';
import { type RunPosition, resolvePositions, Playback } from './playback.ts';
import { ClientChecker } from './rules/clientChecker.ts';
import type { Run } from '../../inspect/runs/run.ts';
import { RunTextError } from './runTextError.ts';

/** Number of events per slice, about ten milliseconds of work. */
const SLICE_COUNT = 500;

/** Maximum number of events per message. The page processes this many within 50 ms, and renders after each message. */
const MAX_BATCH_COUNT = 16 * SLICE_COUNT;

/**
 * Only pings within this time before the end of a requested period are sent to the page. Normal
 * playback requests much shorter periods, so pings are dropped only in a long seek.
 */
const PING_WINDOW_MS = 120_000;

type CommandRequest = Extract<LabRequest, { type: 'execute' }>;

/**
 * Filters out old pings. During a long seek nearly all events are pings, and the page would take longer to read them
 * than the Worker takes to play the run. Pure.
 */
class OldPings {
  /** Filtered pings still in flight, so that their `received` events are filtered too. */
  readonly #inFlight = new Set<string>();

  /** Reports whether the record belongs to a ping that was sent before `beforeMs`. */
  has({ sid, timeMs, event }: ProbeRecord, beforeMs: number): boolean {
    if (event.topic === 'zab') return event.type === 'pingCheck' && timeMs < beforeMs;
    if (event.topic !== 'packet' || event.packetType !== PacketType.PING) return false;
    const { peer, offsetBytes } = event;
    if (event.type === 'received') return this.#inFlight.delete(`${peer}>${sid} ${offsetBytes}`);
    if (timeMs >= beforeMs) return false;
    this.#inFlight.add(`${sid}>${peer} ${offsetBytes}`);
    return true;
  }
}

/** Plays a run and buffers its events until they are taken. */
class Recorder implements LabListener {
  readonly playback: Playback;
  #records: LabRecord[] = [];
  #clientEvents: LabClientRecord[] = [];
  #segments: LabSegmentRecord[] = [];
  #changes: LabChangeRecord[] = [];
  #eventTimes: number[] = [];
  /** Number of events to collect before sending a message. It grows during a long seek. */
  #batchCount = 0;
  readonly #oldPings = new OldPings();
  #pingsFromMs = 0;
  readonly #checker: ClientChecker;
  /** True while replaying events that the page already has, which are not reported again. */
  isSilent: boolean;

  constructor(run: Run, isSilent: boolean) {
    this.isSilent = isSilent;
    this.#checker = new ClientChecker(run.setup.pace);
    this.playback = new Playback(run, this);
  }

  record(record: Parameters<LabListener['record']>[0]): void {
    this.#checker.record(record.timeMs, record);
    if (this.isSilent || this.#oldPings.has(record, this.#pingsFromMs)) return;
    const { eventCount, commandCount } = this.playback.position;
    // Copy field by field, because an object spread here accounts for a third of the time of a long seek.
    this.#records.push({
      sid: record.sid,
      timeMs: record.timeMs,
      wallTimeMs: record.wallTimeMs,
      sequence: record.sequence,
      event: copyPacketPayload(record.event),
      eventCount,
      commandCount,
    });
  }

  client(name: string, event: LabClientRecord['event']): void {
    const { position } = this.playback;
    this.#checker.client(position.timeMs, name, event);
    if (!this.isSilent) this.#clientEvents.push({ ...position, name, event });
  }

  segment(event: RawSegmentEvent): void {
    if (!this.isSilent)
      this.#segments.push({ ...this.playback.position, event: decodeSegment(event) });
  }

  membership(status: LabChangeRecord['status']): void {
    if (!this.isSilent) this.#changes.push({ ...this.playback.position, status });
  }

  /** Plays one slice. Returns true once `untilMs` is reached. */
  playUntil(untilMs: number): boolean {
    this.#pingsFromMs = untilMs - PING_WINDOW_MS;
    const { time } = this.playback.world;
    const endCount = time.eventCount + SLICE_COUNT;
    while (time.eventCount < endCount) {
      const { eventCount } = time;
      const isReached = this.playback.playUntil(untilMs, 1);
      if (time.eventCount > eventCount) this.#eventTimes.push(time.nowMs);
      if (isReached) return true;
    }
    return false;
  }

  get hasBatch(): boolean {
    return this.#eventTimes.length >= this.#batchCount;
  }

  take(isReached: boolean): LabReply {
    this.#batchCount = isReached
      ? 0
      : Math.min(MAX_BATCH_COUNT, SLICE_COUNT + 2 * this.#batchCount);
    const batch = {
      type: 'events',
      records: this.#records,
      clientEvents: this.#clientEvents,
      segments: this.#segments,
      changes: this.#changes,
      violations: this.#checker.violations,
      eventTimes: this.#eventTimes,
      position: this.playback.position,
    } as const;
    this.#records = [];
    this.#clientEvents = [];
    this.#segments = [];
    this.#changes = [];
    this.#eventTimes = [];
    return batch;
  }
}

export class LabHost {
  readonly #emit: (reply: LabReply) => void;
  readonly #defer: (task: () => void) => void;
  #recorder: Recorder | null = null;
  /**
   * A second simulation of the run, which stays at the moment shown and reports no events. The next
   * command executes in it.
   */
  #standby: Recorder | null = null;
  /**
   * The position to which the second simulation (`#standby`) should advance, or null once it is
   * there.
   */
  #expected: RunPosition | null = null;
  /**
   * A command that waits until the second simulation (`#standby`) has reached the command's
   * position.
   */
  #command: CommandRequest | null = null;
  /** Whether the recorder has yet to reach `#untilMs` and report that. */
  #isRecording = false;
  #untilMs = 0;
  #isScheduled = false;

  /** `defer` must run its task after the messages that are already queued, so that newer requests are seen. */
  constructor(emit: (reply: LabReply) => void, defer: (task: () => void) => void) {
    this.#emit = emit;
    this.#defer = defer;
  }

  handle(request: LabRequest): void {
    switch (request.type) {
      case 'open':
        this.#open(request);
        break;
      case 'execute':
        if (this.#standby?.playback.hasPassed(request.position) === true) this.#standby = null;
        this.#command = request;
        // Set the target time now, and not when the command executes. The page may raise the target
        // with `playUntil` in between, and that must not be overwritten.
        this.#untilMs = request.position.timeMs + request.aheadMs;
        break;
      case 'prepare':
        // Advance the standby by events only, and not to the position's time. The command may come earlier in the
        // same idle period, and the clock cannot go back.
        this.#expected = { ...request.position, timeMs: 0 };
        break;
      case 'playUntil':
        this.#untilMs = Math.max(this.#untilMs, request.untilMs);
        this.#isRecording = true;
        break;
      default:
        // Ignore Comlink's messages, which arrive at the same Worker.
        return;
    }
    this.#schedule();
  }

  #open({ id, run: written, untilMs }: Extract<LabRequest, { type: 'open' }>): void {
    try {
      const run = resolvePositions(written);
      this.#record(new Recorder(run, false));
      this.#untilMs = untilMs;
      this.#emit({ type: 'started', id, run: withoutDisks(run), position: START });
    } catch (error) {
      if (!(error instanceof RunTextError)) throw error;
      this.#emit({ type: 'refused', id, message: error.message });
    }
  }

  #record(recorder: Recorder): void {
    this.#dropStandby();
    this.#recorder = recorder;
    this.#isRecording = true;
  }

  #dropStandby(): void {
    this.#standby = null;
    this.#expected = null;
    this.#command = null;
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#defer(() => {
      this.#isScheduled = false;
      if (this.#playSlice()) this.#schedule();
    });
  }

  /** Returns true if work remains. */
  #playSlice(): boolean {
    const recorder = this.#recorder;
    if (recorder === null) return false;
    if (this.#isRecording && this.#command === null) {
      const isReached = recorder.playUntil(this.#untilMs);
      this.#isRecording = !isReached;
      if (isReached || recorder.hasBatch) this.#emit(recorder.take(isReached));
      return true;
    }
    const target = this.#command?.position ?? this.#expected;
    if (target === null) return false;
    const standby = (this.#standby ??= new Recorder(recorder.playback.script, true));
    if (!standby.playback.playTo(target, SLICE_COUNT)) return true;
    this.#expected = null;
    if (this.#command !== null) this.#execute(this.#command, standby);
    return true;
  }

  #execute({ id, command }: CommandRequest, recorder: Recorder): void {
    const { playback } = recorder;
    const { position } = playback;
    // Even a refused command may have changed the standby's state.
    this.#dropStandby();
    recorder.isSilent = false;
    try {
      if (command === null) playback.dropLaterCommands();
      else playback.do(command);
    } catch (error) {
      if (!(error instanceof RunTextError)) throw error;
      this.#emit({ type: 'refused', id, message: error.message });
      return;
    }
    this.#record(recorder);
    this.#emit({ type: 'started', id, run: withoutDisks(playback.run), position });
  }
}

/** Omits the initial data, which can be large and which the page already has. */
const withoutDisks = ({ setup, commands }: Run): Run => ({ setup, commands });

const START: RunPosition = { eventCount: 0, commandCount: 0, timeMs: 0 };
