/** The process of one client, or of the program itself: its timers, its sessions, and the calls that it makes. */

import { type ClientState, ZooKeeper } from '../client/zooKeeper.ts';
import type { Clock, Timer } from '../core/ports/clock.ts';
import type { WatcherEvent } from '../core/wire/watchRecords.ts';
import { eventTypeFromInt, eventTypeName } from '../core/wire/watchTypes.ts';
import type { SimWorld } from '../platform/sim/simWorld.ts';
import { describeArguments, describeResult, nameOfError } from './callText.ts';
import { ClientLink } from './clientLink.ts';
import type { ClientStatus } from './results.ts';
import type { Run } from './run.ts';
import { captureSite } from './sourceLines.ts';
import type { Call, SetWatch } from './trace.ts';

/** Each sends exactly one request. The number is the position of its `watch` argument. */
const REQUEST_METHODS = {
  create: null,
  create2: null,
  delete: null,
  exists: 1,
  getData: 1,
  setData: null,
  getChildren: 1,
  getACL: null,
  setACL: null,
  sync: null,
  multi: null,
  addWatch: 2,
  removeWatches: null,
  getConfig: 0,
  reconfigure: null,
  whoAmI: null,
  getEphemerals: null,
  getAllChildrenNumber: null,
} as const satisfies Partial<Record<keyof ZooKeeper, number | null>>;

const LOCAL_METHODS = ['connected', 'close', 'addAuth'] as const;

type Method = keyof typeof REQUEST_METHODS | (typeof LOCAL_METHODS)[number];

/** The methods as they are before {@link Actor} wraps them. */
export const untraced = {
  connected: (zk: ZooKeeper): Promise<void> => ZooKeeper.prototype.connected.call(zk),
  close: (zk: ZooKeeper): Promise<void> => ZooKeeper.prototype.close.call(zk),
};

export class Actor {
  /** Null for the program itself. */
  readonly name: string | null;
  readonly world: SimWorld;
  readonly link: ClientLink;
  /** The current or most recent server. */
  server: number | null = null;
  readonly #run: Run;
  readonly #callCounts = new Map<string, number>();
  #watches: SetWatch[] = [];
  #state: ClientState = 'connecting';
  #isPaused = false;

  constructor(run: Run, name: string | null) {
    this.name = name;
    this.#run = run;
    this.world = run.ensemble.clientMachine().boot();
    this.link = new ClientLink(this.world, {
      enter: () => run.enter(this),
      sending: (call) => run.faults.reached(call, 'sending'),
      replying: (call) => {
        run.faults.reached(call, 'replying');
        return () => run.faults.reached(call, 'delivered');
      },
      watchFired: (event) => this.#watchFired(event),
    });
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
    run.timers.add(timer);
    return {
      cancel: () => {
        run.timers.delete(timer);
        timer.cancel();
      },
    };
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
      this.#reportStatus();
    };
    clock.freeze();
    setPaused(true);
    this.#run.time.schedule(durationMs, () => {
      clock.thaw();
      setPaused(false);
    });
    return true;
  }

  /** Starts a session. A client has one at a time, and faults can reach it. The program's sessions are reliable. */
  openSession(addresses: readonly string[]): ZooKeeper {
    const run = this.#run;
    const { world } = this;
    const entering = (task: () => void) => (): void => {
      run.enter(this);
      task();
    };
    const clock: Clock = {
      now: () => world.clock.now(),
      wallTime: () => world.clock.wallTime(),
      after: (delayMs, task) => world.clock.after(delayMs, entering(task)),
      soon: (task) => world.clock.soon(entering(task)),
    };
    const link = this.name === null ? this.#reliableLink() : this.link;
    const zk: ZooKeeper = new ZooKeeper(
      { clock, network: link, random: world.random },
      {
        addresses,
        sessionTimeoutMs: run.settings.sessionTimeoutMs,
        reportError: (error) => run.failWith(error, 'watcher', this.name),
      },
    );
    this.#stateChanged('connecting');
    zk.on('state', (state) => {
      if (state === 'connected' && this.name !== null) {
        this.server = run.addresses.indexOf(link.address ?? '') + 1;
        run.sessionOwners.set(zk.sessionId, this.name);
      }
      this.#stateChanged(state);
    });
    for (const method of Object.keys(REQUEST_METHODS))
      this.#traceMethod(zk, link, method as Method);
    for (const method of LOCAL_METHODS) this.#traceMethod(zk, link, method);
    return zk;
  }

  /** Ends the waits for the watches of a session that the client no longer uses. */
  forgetWatches(): void {
    this.#endWatches(() => true);
  }

  /**
   * Traces a call. Recorded runs must take the same number of microtasks as the others, or they could go differently.
   * After the run has ended the promise never settles, which stops the program's loops.
   */
  call<Result>(
    kind: Call['kind'],
    method: string,
    subject: string | null,
    args: readonly unknown[],
    perform: (call: Call) => Promise<Result>,
  ): Promise<Result> {
    const run = this.#run;
    if (!run.admitCall()) return new Promise(() => {});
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
      end: null,
      lostReply: null,
    };
    run.trace.calls.push(call);
    return perform(call).then(
      (value) => {
        const result = isRecorded ? describeResult(method, value) : null;
        call.end = { ...run.moment(), ok: true, result };
        this.#settled(call, null);
        return value;
      },
      (error: unknown) => {
        call.end = { ...run.moment(), ok: false, error };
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

  /** `admin` calls may overlap, and a link carries one session at a time. */
  #reliableLink(): ClientLink {
    const run = this.#run;
    return new ClientLink(this.world, {
      enter: () => run.enter(this),
      sending: () => {},
      replying: () => () => {},
      watchFired: () => run.progress(),
    });
  }

  #traceMethod(zk: ZooKeeper, link: ClientLink, method: Method): void {
    const original = zk[method].bind(zk) as (...args: unknown[]) => Promise<unknown>;
    const watchAt = (REQUEST_METHODS as Record<string, number | null | undefined>)[method];
    const value = (...args: unknown[]): Promise<unknown> => {
      if (watchAt === undefined)
        return this.call('local', method, null, [], () => original(...args));
      const path = typeof args[0] === 'string' ? args[0] : null;
      const watch = method === 'addWatch' || (watchAt !== null && Boolean(args[watchAt]));
      return this.call('request', method, path, args, (call) => {
        this.#run.emit(this.name, { type: 'request', method, path, watch });
        link.expect(call);
        const reply = original(...args);
        if (watch || method === 'removeWatches') {
          // The caller gets the rejection through the promise that `call` derives.
          reply.then(() => this.#watchChanged(call), NOTHING);
        }
        return reply;
      });
    };
    Object.defineProperty(zk, method, { value, writable: true, configurable: true });
  }

  #watchChanged(call: Call): void {
    const isRemoval = call.method === 'removeWatches';
    this.#endWatches(
      ({ subject, method }) => subject === call.subject && (isRemoval || method === call.method),
    );
    if (isRemoval || this.name === null || this.#run.recorder === null) return;
    const watch = { call, fromMs: this.#run.time.nowMs, toMs: null };
    this.#watches.push(watch);
    this.#run.trace.watches.push(watch);
  }

  #watchFired({ type, path }: WatcherEvent): void {
    const eventType = eventTypeFromInt(type);
    const name = eventType === null ? String(type) : eventTypeName(eventType);
    const isTriggered = ({ subject, method }: Call): boolean =>
      subject === path &&
      method !== 'addWatch' &&
      (name === 'NodeDeleted' || (name === 'NodeChildrenChanged') === (method === 'getChildren'));
    this.#endWatches(isTriggered);
    this.#run.progress();
    this.#run.emit(this.name, { type: 'watch', name, path });
  }

  #endWatches(matches: (call: Call) => boolean): void {
    for (const watch of this.#watches) if (matches(watch.call)) watch.toMs = this.#run.time.nowMs;
    this.#watches = this.#watches.filter(({ toMs }) => toMs === null);
  }

  #stateChanged(state: ClientState): void {
    this.#state = state;
    this.#reportStatus();
    this.#run.emit(this.name, { type: 'state', state });
  }

  #reportStatus(): void {
    const run = this.#run;
    run.progress();
    if (this.name === null) return;
    const state: ClientStatus['state'] = this.#isPaused ? 'paused' : this.#state;
    run.trace.statuses.push({
      timeMs: run.time.nowMs,
      client: this.name,
      state,
      server: this.server,
    });
  }
}

const NOTHING = (): void => {};
