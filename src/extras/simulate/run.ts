/**
 * One run of a program under one schedule. It steps the simulator, lets promises settle between steps, and decides
 * whether the run has failed.
 */

import { buildContainerChecks, UNUSED_CONTAINER_REMOVAL } from '../../core/config/testSettings.ts';
import type { Timer } from '../../core/ports/clock.ts';
import type { ProbeRecord } from '../../core/ports/probe.ts';
import type { SessionId } from '../../core/wire/ids.ts';
import { LabWorld } from '../lab/labWorld.ts';
import type { SimEnsemble } from '../../platform/sim/ensemble.ts';
import { SERVER_TOPICS } from '../../platform/sim/simWorld.ts';
import { Actor } from './actor.ts';
import { FaultInjector } from './faultInjector.ts';
import type { AsyncStorage, Drain, Host, RealIo } from './host.ts';
import type { ListOrder } from './listOrder.ts';
import type { Settings } from './options.ts';
import type { ClientEvent, Program } from './program.ts';
import { createProgramContext, isSessionExpiry } from './programContext.ts';
import { Recorder } from './recorder.ts';
import type { FailureKind, Schedule } from './results.ts';
import { captureSite } from './sourceLines.ts';
import { type Call, type Moment, Trace, type TracedSession, type Verdict } from './trace.ts';
import * as messages from './verdicts.ts';
import { installVirtualGlobals } from './virtualGlobals.ts';

/** Bounds the memory of a run, and ends loops that poll without a pause. */
const MAX_CALL_COUNT = 20_000;
/** More calls or timers than this that complete without any time passing indicate an endless loop. */
const MAX_IMMEDIATE_COUNT = 5_000;
const MAX_CLOCK_READ_COUNT = 1_000_000;
/**
 * A program counts as deadlocked once it has done nothing for this long plus a session timeout. By
 * then, abandoned sessions have expired and the leader has checked for empty containers, so nothing
 * else can wake it.
 */
const DEADLOCK_SILENCE_MS = 65_000;

type EventFields<Event = ClientEvent> = Event extends unknown
  ? Omit<Event, 'client' | 'timeMs'>
  : never;

/**
 * Settles when the latest run has ended. Runs must not overlap, because each replaces the global timers and clocks.
 */
let previousRun: Promise<unknown> = Promise.resolve();

export class Run {
  readonly settings: Settings;
  readonly schedule: Schedule;
  readonly listOrder: ListOrder;
  readonly trace = new Trace();
  readonly recorder: Recorder | null;
  readonly world: LabWorld;
  readonly ensemble: SimEnsemble;
  readonly time: LabWorld['time'];
  readonly addresses: readonly string[];
  readonly faults: FaultInjector;
  readonly program: Actor;
  readonly clients = new Map<string, Actor>();
  /**
   * The clients that were started after the program last awaited `sleep` or `stopFaults`. Each maps
   * to the stack trace of its `clients()` call. If one of them is still running when the program
   * returns, an `await` is probably missing.
   */
  readonly unattended = new Map<string, unknown>();
  readonly sessions = new Map<SessionId, TracedSession>();
  /** The sessions that the ensemble has expired or closed. */
  readonly endedSessions = new Set<SessionId>();
  readonly observers = new Set<(event: ClientEvent) => void>();
  /** The pending timers of the program and its clients. */
  readonly timers = new Map<Timer, Actor>();
  /** The process whose task ran last. Microtasks are drained after each task, so they belong to it too. */
  current: Actor;
  verdict: Verdict | null = null;
  startMs = 0;
  /** When the program last did or received something. */
  progressMs = 0;
  /** The program's uses of real I/O. They are collected only in a recorded run. */
  readonly realIo: RealIo[] = [];
  /** True if the program went on after the run had ended. Only something outside the simulation can cause that. */
  hasResumed = false;
  /**
   * Tracks across `await` which process owns the running code. It is used only in a run that kills a client, because
   * it slows promises down.
   */
  #owners: AsyncStorage<Actor> | null = null;
  #isOver = false;
  #hasEnded = false;
  #needsDrain = false;
  #order = 0;
  readonly #instant = { timeMs: 0, immediateCount: 0, clockReadCount: 0 };

  constructor(
    settings: Settings,
    schedule: Schedule,
    isRecorded: boolean,
    listOrder: ListOrder = schedule.reverseChildren === true ? 'descending' : 'server',
  ) {
    this.listOrder = listOrder;
    this.settings = settings;
    this.schedule = schedule;
    this.recorder = isRecorded ? new Recorder(this) : null;
    const setup = { participantCount: settings.servers, observerCount: 0, withoutRule: null };
    this.world = new LabWorld(
      { ...setup, seed: schedule.seed, pace: 'real' },
      {
        topics: isRecorded ? SERVER_TOPICS : ['session', 'peer'],
        record: (record) => this.#observe(record),
        client: () => {},
      },
    );
    this.ensemble = this.world.ensemble;
    for (const sid of this.ensemble.sids)
      this.ensemble.configure(sid, { ...buildContainerChecks(), ...UNUSED_CONTAINER_REMOVAL });
    this.time = this.world.time;
    this.addresses = this.ensemble.sids.map((sid) => this.ensemble.clientAddress(sid));
    this.faults = new FaultInjector(this, schedule.faults);
    this.program = new Actor(this, null);
    this.current = this.program;
  }

  /** Resolves when the run has ended. `verdict` then says whether it failed. */
  async execute(program: Program, host: Host): Promise<this> {
    const onIo = this.recorder === null ? null : (io: RealIo) => this.#noteIo(io);
    const turn = previousRun.then(() =>
      host.isolate((drain) => this.#play(program, host, drain), onIo),
    );
    // The caller gets the error from `turn`. Later runs only need to know that this one is over.
    previousRun = Promise.allSettled([turn]);
    const uncaught = (await turn).find(({ error }) => !this.#isFromClosedSession(error));
    // An uncaught error is reported only after the run. It replaces a verdict of deadlock or timeout, which it has
    // probably caused.
    if (uncaught !== undefined && (this.verdict === null || messages.isStuck(this.verdict))) {
      const { error, origin } = uncaught;
      const client = this.#callThatThrew(error)?.client ?? null;
      this.verdict = { ...this.moment(), ...messages.thrown(error, origin, client), client, error };
    }
    return this;
  }

  /**
   * The process whose code is running. This differs from {@link current} when one process resolves a promise that
   * another process awaits. The woken code's timers then belong to the awaiting process, and must survive if the
   * first process is killed.
   */
  get caller(): Actor {
    return this.owner ?? this.current;
  }

  /**
   * Like {@link caller}, but without the fallback to {@link current}. Undefined in a run that does not track owners.
   */
  get owner(): Actor | undefined {
    return this.#owners?.getStore();
  }

  /** Calls `task`, and whatever follows from it, as the code of this process. */
  runAs<Result>(actor: Actor, task: () => Result): Result {
    return this.#owners === null ? task() : this.#owners.run(actor, task);
  }

  moment(): Moment {
    return { timeMs: this.time.nowMs, order: this.nextOrder() };
  }

  nextOrder(): number {
    return this.#order++;
  }

  /** Called before a task of this process runs. */
  enter(actor: Actor): void {
    this.current = actor;
    this.#needsDrain = true;
  }

  progress(): void {
    if (this.#hasEnded) this.hasResumed = true;
    else this.progressMs = this.time.nowMs;
  }

  emit(client: string | null, fields: EventFields): void {
    if (client === null || this.observers.size === 0) return;
    const event = { ...fields, client, timeMs: this.time.nowMs };
    for (const observer of [...this.observers]) {
      this.runAs(this.program, () => this.#guard(() => observer(event), 'observer'));
    }
  }

  /** The leader, if every server is serving and no outage is in force. */
  stableLeader(): number | null {
    const { ensemble } = this;
    const leader = ensemble.leader();
    if (leader === null || this.faults.hasOutage) return null;
    const follows = (sid: (typeof ensemble.sids)[number]): boolean =>
      ensemble.serving(sid) && ensemble.status(sid)?.leader === leader;
    return ensemble.sids.every(follows) ? Number(leader) : null;
  }

  /** Returns false if the run is over. */
  admitCall(): boolean {
    if (this.#hasEnded) this.hasResumed = true;
    if (this.trace.calls.length >= MAX_CALL_COUNT) {
      this.fail('spin', messages.tooManyCalls(MAX_CALL_COUNT), captureSite());
    }
    return !this.#isOver;
  }

  /**
   * Counts a call that completed without any virtual time passing, and fails the run if there are too many. `call` is
   * null for a timer.
   */
  countImmediate(call: Call | null): void {
    if (++this.#now().immediateCount <= MAX_IMMEDIATE_COUNT) return;
    this.fail('spin', messages.spin(this.current.name, call), call?.site ?? null);
  }

  /** Fails the run. If the run is already over, its verdict stays as it is. */
  fail(kind: FailureKind, message: string, error: unknown, client = this.caller.name): void {
    if (this.#hasEnded) this.hasResumed = true;
    if (this.#isOver) return;
    this.#isOver = true;
    this.verdict = { ...this.moment(), kind, message, client, error };
  }

  failWith(error: unknown, origin: messages.Origin, client: string | null): void {
    if (origin !== 'client' && origin !== 'program' && this.#isFromClosedSession(error)) return;
    const { kind, message } = messages.thrown(error, origin, client);
    this.fail(kind, message, error, client);
  }

  async #play(program: Program, host: Host, drain: Drain): Promise<void> {
    const { time } = this;
    this.world.inject({ verb: 'start', servers: this.ensemble.sids.map(Number) });
    time.runUntil(() => this.stableLeader() !== null, Infinity);
    this.startMs = time.nowMs;
    if (this.schedule.faults.some(({ kind }) => kind === 'kill'))
      this.#owners = host.createStorage();
    const restoreGlobals = this.#installGlobals(host);
    try {
      this.program.after(0, () => void this.runAs(this.program, () => this.#start(program)));
      await new Promise<void>((resolve, reject) => {
        const proceed = (): void => {
          try {
            if (this.#stepToProgram()) drain(proceed);
            else resolve();
          } catch (error) {
            reject(error);
          }
        };
        drain(proceed);
      });
    } finally {
      restoreGlobals();
      this.#owners?.disable();
      this.#isOver = true;
      this.#hasEnded = true;
    }
  }

  /** Steps the simulator until some of the program's code has run. Returns false if the run is over instead. */
  #stepToProgram(): boolean {
    const { time, settings } = this;
    const silenceMs = DEADLOCK_SILENCE_MS + settings.sessionTimeoutMs;
    this.#needsDrain = false;
    while (!this.#needsDrain) {
      const isIdle = this.timers.size === 0;
      if (isIdle && time.nowMs > Math.max(this.progressMs, this.faults.endMs) + silenceMs) {
        this.fail('deadlock', messages.deadlock([...this.trace.running]), null, null);
      } else if (time.nowMs > this.startMs + settings.timeLimitMs) {
        this.fail('timeout', messages.timeout(settings.timeLimitMs), null, null);
      }
      if (this.#isOver) return false;
      time.step();
    }
    return true;
  }

  async #start(program: Program): Promise<void> {
    try {
      await program(createProgramContext(this));
      this.progress();
      const forgotten = [...this.unattended].filter(([name]) => this.trace.running.has(name));
      const names = forgotten.map(([name]) => name);
      if (names.length > 0)
        this.fail('error', messages.missingAwait(names), forgotten[0]?.[1], null);
      this.#isOver = true;
    } catch (error) {
      this.failWith(error, 'program', null);
    }
  }

  #observe(record: ProbeRecord): void {
    this.recorder?.add(record);
    const { event } = record;
    if (event.topic === 'peer' && event.type === 'serving' && event.serving) {
      this.#findEndedSessions(Number(record.sid));
    }
    if (event.topic !== 'session' || event.type !== 'closed') return;
    const { sessionId, expired, ephemerals } = event;
    if (this.endedSessions.has(sessionId)) return;
    this.endedSessions.add(sessionId);
    const session = this.sessions.get(sessionId);
    if (session === undefined || (expired !== true && ephemerals.length === 0)) return;
    const type = expired === true ? 'expired' : 'closed';
    const { client, state } = session;
    this.trace.sessions.push({ ...this.moment(), client, type, ephemerals, session, state });
  }

  /**
   * Finds the sessions that a new leader has closed. A new leader commits the rest of its log without events, and
   * that log may contain `closeSession` transactions.
   */
  #findEndedSessions(server: number): void {
    if (this.sessions.size === 0 || this.ensemble.status(server)?.state !== 'LEADING') return;
    const open = this.ensemble.loadedPeer(server)?.db.sessionsWithTimeouts;
    for (const id of this.sessions.keys()) {
      if (open?.has(id) === false) this.endedSessions.add(id);
    }
  }

  #installGlobals({ bind }: Host): () => void {
    return installVirtualGlobals({
      random: this.ensemble.simulation.random.fork('globals'),
      now: () => this.#readClock(),
      time: this.time,
      after: (delayMs, task) => this.caller.after(delayMs, bind(task)),
      guard: (callback) => this.#guard(callback, 'timer'),
      refuseIo: (what) => {
        this.fail('io', messages.realIo(what), captureSite());
        return new Error(messages.realIo(what));
      },
    });
  }

  #readClock(): number {
    if (++this.#now().clockReadCount <= MAX_CLOCK_READ_COUNT) return this.time.nowMs;
    this.fail('spin', messages.BUSY_WAIT, captureSite());
    throw new Error(messages.BUSY_WAIT);
  }

  /** The counters of the current instant. */
  #now(): { immediateCount: number; clockReadCount: number } {
    const { nowMs } = this.time;
    if (this.#instant.timeMs === nowMs) return this.#instant;
    return Object.assign(this.#instant, { timeMs: nowMs, immediateCount: 0, clockReadCount: 0 });
  }

  #guard(callback: () => unknown, origin: messages.Origin): void {
    const client = this.current.name;
    const report = (error: unknown): void => this.failWith(error, origin, client);
    try {
      const result = callback();
      if (result instanceof Promise) result.catch(report);
    } catch (error) {
      report(error);
    }
  }

  #noteIo(io: RealIo): void {
    if (!this.#isOver && this.realIo.length < MAX_CALL_COUNT) this.realIo.push(io);
  }

  #callThatThrew(error: unknown): Call | undefined {
    return this.trace.calls.findLast(({ end }) => end?.ok === false && end.error === error);
  }

  /**
   * Whether the error is a `SessionExpired` from a call of a client whose function has returned. Such a client stands
   * for a process that has exited, so errors of its background work are ignored.
   */
  #isFromClosedSession(error: unknown): boolean {
    const client = this.#callThatThrew(error)?.client ?? null;
    return client !== null && !this.trace.running.has(client) && isSessionExpiry(error);
  }
}
