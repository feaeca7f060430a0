/** The process of one client, or of the program itself: its timers, its sessions, and the calls that it makes. */

import type { Timer } from '../../core/ports/clock.ts';
import type { Machine, SimWorld } from '../../platform/sim/simWorld.ts';
import { describeArguments, describeResult, nameOfError } from './callText.ts';
import { ClientSession } from './clientSession.ts';
import type { ClientStatus } from './results.ts';
import type { Run } from './run.ts';
import { captureSite } from './sourceLines.ts';
import type { Call } from './trace.ts';

export class Actor {
  /** Null for the program itself, which no fault affects. */
  readonly name: string | null;
  readonly world: SimWorld;
  /** The current or most recent server. */
  server: number | null = null;
  /** The process cannot reach any server before this time. */
  outageEndMs = 0;
  /** The process's sessions, oldest first. Expired and closed sessions are dropped when another session opens. */
  sessions: readonly ClientSession[] = [];
  /** Called with the process that replaces this one after a kill. */
  onRestart: ((successor: Actor) => void) | null = null;
  readonly #run: Run;
  readonly #machine: Machine;
  /**
   * The number of calls of each method. The counts continue after a restart, because a schedule identifies a call by
   * its method and count.
   */
  readonly #callCounts: Map<string, number>;
  #isPaused = false;

  constructor(run: Run, name: string | null, killed: Actor | null = null) {
    this.name = name;
    this.#run = run;
    this.#machine = killed === null ? run.ensemble.clientMachine() : killed.#machine;
    this.#callCounts = killed === null ? new Map() : killed.#callCounts;
    this.outageEndMs = killed?.outageEndMs ?? 0;
    this.world = this.#machine.boot();
  }

  get isKilled(): boolean {
    return !this.world.clock.alive;
  }

  /** Schedules the program's own code. The run is not deadlocked while such a timer is pending. */
  after(delayMs: number, task: () => void): Timer {
    const run = this.#run;
    const timer = this.world.clock.after(delayMs, () => {
      run.timers.delete(timer);
      run.enter(this);
      run.progress();
      if (delayMs === 0) run.countImmediate(null);
      task();
    });
    if (!this.isKilled) run.timers.set(timer, this);
    return {
      cancel: () => {
        run.timers.delete(timer);
        timer.cancel();
      },
    };
  }

  /**
   * Kills the process like `kill -9`: its timers never fire, its calls never settle, and its sessions are not closed.
   */
  kill(restartAfterMs: number): void {
    const run = this.#run;
    for (const session of this.sessions) session.abandon();
    for (const [timer, actor] of run.timers) if (actor === this) run.timers.delete(timer);
    this.reportStatus('closed');
    this.#machine.crash();
    run.emit(this.name, { type: 'killed' });
    run.program.after(restartAfterMs, () => this.onRestart?.(new Actor(run, this.name, this)));
  }

  wait(durationMs: number): Promise<void> {
    return new Promise((resolve) => this.after(durationMs, resolve));
  }

  /** Returns false if the process is already paused. */
  pause(durationMs: number): boolean {
    const { clock } = this.world;
    if (!clock.running) return false;
    const setPaused = (isPaused: boolean): void => {
      this.#isPaused = isPaused;
      this.reportStatus();
    };
    clock.freeze();
    setPaused(true);
    this.#run.time.schedule(durationMs, () => {
      clock.thaw();
      setPaused(false);
    });
    return true;
  }

  /**
   * Cuts the connections and prevents new ones for a while. With `reset` both ends notice at once. With `silent` they
   * must wait for their timeouts.
   */
  cut(how: 'reset' | 'silent', durationMs: number): void {
    this.outageEndMs = Math.max(this.outageEndMs, this.#run.time.nowMs + durationMs);
    for (const { link } of this.sessions) link.cut(how);
  }

  openSession(addresses: readonly string[]): ClientSession {
    const hasEnded = ({ zk }: ClientSession): boolean =>
      zk.state === 'expired' || zk.state === 'closed';
    for (const ended of this.sessions.filter(hasEnded)) ended.forgetWatches();
    const session = new ClientSession(this.#run, this, addresses);
    this.sessions = [...this.sessions.filter((each) => !hasEnded(each)), session];
    this.reportStatus();
    return session;
  }

  /** Records the state of the newest session. */
  reportStatus(
    state: ClientStatus['state'] | undefined = this.#isPaused
      ? 'paused'
      : this.sessions.at(-1)?.zk.state,
  ): void {
    const { name: client, server } = this;
    const { trace, time } = this.#run;
    this.#run.progress();
    if (client === null || state === undefined || this.isKilled) return;
    trace.statuses.push({ timeMs: time.nowMs, client, state, server });
  }

  /**
   * Performs a call and adds it to the trace. This must take the same number of microtasks whether or not the run is
   * recorded, or the recorded rerun of a failure could behave differently. After the run has ended, the returned
   * promise never settles, which stops the program's loops.
   */
  call<Result>(
    kind: Call['kind'],
    method: string,
    subject: string | null,
    args: readonly unknown[],
    perform: (call: Call) => Promise<Result>,
  ): Promise<Result> {
    const run = this.#run;
    if (this.isKilled || !run.admitCall()) return new Promise(() => {});
    const count = (this.#callCounts.get(method) ?? 0) + 1;
    this.#callCounts.set(method, count);
    const { timeMs: fromMs, order } = run.moment();
    const isRecorded = run.recorder !== null;
    const call: Call = {
      client: this.name,
      kind,
      method,
      count,
      subject,
      fromMs,
      order,
      args: isRecorded ? describeArguments(method, args) : [],
      site: isRecorded ? captureSite() : null,
      session: null,
      server: null,
      setsWatch: false,
      end: null,
      lostReply: null,
    };
    run.trace.calls.push(call);
    return perform(call).then(
      (value) => {
        const result = isRecorded ? describeResult(method, value) : null;
        call.end = { timeMs: run.time.nowMs, order: run.nextOrder(), ok: true, result };
        this.#settled(call, null);
        return value;
      },
      (error: unknown) => {
        call.end = { timeMs: run.time.nowMs, order: run.nextOrder(), ok: false, error };
        this.#settled(call, nameOfError(error));
        throw error;
      },
    );
  }

  #settled(call: Call, error: string | null): void {
    const run = this.#run;
    const { kind, method, subject: path, fromMs } = call;
    run.progress();
    if (fromMs === run.time.nowMs) run.countImmediate(call);
    if (kind === 'request') run.emit(this.name, { type: 'reply', method, path, error });
  }
}
