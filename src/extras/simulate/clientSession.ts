/** One session of the real client, with its calls and watches traced. */

import { type ClientState, ZooKeeper } from '../../client/zooKeeper.ts';
import type { Clock } from '../../core/ports/clock.ts';
import { isObject } from '../../core/wire/fieldCodec.ts';
import type { WatcherEvent } from '../../core/wire/watchRecords.ts';
import { eventTypeFromInt, eventTypeName } from '../../core/wire/watchTypes.ts';
import type { Actor } from './actor.ts';
import { ClientLink } from './clientLink.ts';
import { arrangeNames } from './listOrder.ts';
import type { Run } from './run.ts';
import { captureSite } from './sourceLines.ts';
import type { Call, SetWatch, TracedSession } from './trace.ts';

/** The methods that send one request each, with the position of their `watch` argument. */
const REQUEST_METHODS = new Map<keyof ZooKeeper, number | null>([
  ['create', null],
  ['create2', null],
  ['delete', null],
  ['exists', 1],
  ['getData', 1],
  ['setData', null],
  ['getChildren', 1],
  ['getACL', null],
  ['setACL', null],
  ['sync', null],
  ['multi', null],
  ['addWatch', 2],
  ['removeWatches', null],
  ['getConfig', 0],
  ['reconfigure', null],
  ['whoAmI', null],
  ['getEphemerals', null],
  ['getAllChildrenNumber', null],
]);

/**
 * The methods whose results a run may reorder. Apache ZooKeeper keeps these names in hash sets, so their order is
 * unspecified.
 */
const LIST_METHODS: readonly (keyof ZooKeeper)[] = ['getChildren', 'getEphemerals'];

const TRACED_METHODS = [...REQUEST_METHODS.keys(), 'connected', 'close', 'addAuth'] as const;

type Method = (this: ZooKeeper, ...args: unknown[]) => Promise<unknown>;

/** The real client, with every method that returns a promise routed through its session. */
class TracedZooKeeper extends ZooKeeper {
  readonly #session: ClientSession;

  constructor(session: ClientSession, ...args: ConstructorParameters<typeof ZooKeeper>) {
    super(...args);
    this.#session = session;
  }

  static {
    for (const name of TRACED_METHODS) {
      const original = ZooKeeper.prototype[name] as Method;
      const value = function (this: TracedZooKeeper, ...args: unknown[]): Promise<unknown> {
        return this.#session.trace(name, args, () => original.apply(this, args));
      };
      Object.defineProperty(this.prototype, name, { value, writable: true, configurable: true });
    }
  }
}

export class ClientSession {
  readonly zk: ZooKeeper;
  readonly link: ClientLink;
  readonly #run: Run;
  readonly #actor: Actor;
  /** Null for a session of the program itself. */
  readonly #traced: TracedSession | null;
  /** The watches that have not fired yet. They are tracked only in a recorded run. */
  #watches: SetWatch[] = [];

  constructor(run: Run, actor: Actor, addresses: readonly string[]) {
    this.#run = run;
    this.#actor = actor;
    this.#traced = actor.name === null ? null : traceSession(run, actor.name);
    this.link = new ClientLink(actor.world, {
      isUnreachable: () => run.time.nowMs < actor.outageEndMs,
      enter: () => run.enter(actor),
      sending: (call) => run.faults.reached(call, 'sending'),
      replying: (call) => {
        call.server = this.#server;
        run.faults.reached(call, 'replying');
      },
      delivered: (call) => run.faults.reached(call, 'delivered'),
      watchFired: (event) => this.#watchFired(event),
    });
    this.zk = new TracedZooKeeper(
      this,
      { clock: this.#enteringClock(), network: this.link, random: actor.world.random },
      {
        addresses,
        sessionTimeoutMs: run.settings.sessionTimeoutMs,
        reportError: (error) => run.failWith(error, 'watcher', actor.name),
      },
    );
    this.zk.on('state', (state) => this.#stateChanged(state));
  }

  /** `zk.connected()`, without counting as a call of the program. */
  connected(): Promise<void> {
    return ZooKeeper.prototype.connected.call(this.zk);
  }

  /** `zk.close()`, without counting as a call of the program. */
  close(): Promise<void> {
    this.forgetWatches();
    return ZooKeeper.prototype.close.call(this.zk);
  }

  /**
   * Drops the connection without closing the session, as when the process dies. The session stays open until it
   * expires.
   */
  abandon(): void {
    this.link.cut('reset');
    this.forgetWatches();
    if (this.#traced !== null) this.#traced.state = 'killed';
  }

  /** Records all of this session's watches as ended, because the client no longer waits for them. */
  forgetWatches(): void {
    this.#endWatches(() => true);
  }

  trace(
    method: keyof ZooKeeper,
    args: unknown[],
    perform: () => Promise<unknown>,
  ): Promise<unknown> {
    const actor = this.#actor;
    const watchAt = REQUEST_METHODS.get(method);
    if (watchAt === undefined) return actor.call('local', method, null, [], perform);
    const path = typeof args[0] === 'string' ? args[0] : null;
    const watch = method === 'addWatch' || (watchAt !== null && Boolean(args[watchAt]));
    return actor.call('request', method, path, args, (call) => {
      this.#run.emit(actor.name, { type: 'request', method, path, watch });
      call.session = this.#traced;
      call.setsWatch = watch;
      this.link.expect(call);
      const reply = perform();
      if (watch || method === 'removeWatches') {
        // A rejection is ignored here. The caller receives it through the promise that `actor.call` returns.
        reply.then(
          () => this.#watchChanged(call),
          () => {},
        );
      }
      if (LIST_METHODS.includes(method)) {
        reply.then(
          (value) => this.#arrange(call, value),
          () => {},
        );
      }
      return reply;
    });
  }

  /**
   * Reorders the reply's list in place, before the caller sees it. Chaining another promise instead would delay this
   * reply, and let later replies overtake it.
   */
  #arrange(call: Call, reply: unknown): void {
    const list = isObject(reply) ? reply['children'] : reply;
    if (!Array.isArray(list) || list.length < 2) return;
    if (arrangeNames(list, this.#run.listOrder)) this.#run.trace.unsortedLists.push(call);
  }

  get #server(): number {
    return this.#run.addresses.indexOf(this.link.address ?? '') + 1;
  }

  /**
   * Returns a clock for the ZooKeeper client. When one of its timers fires, the clock tells the run which actor's
   * code is running.
   */
  #enteringClock(): Clock {
    const { clock } = this.#actor.world;
    const entering = (task: () => void) => (): void => {
      const wasConnected = this.zk.state === 'connected';
      this.#run.current = this.#actor;
      task();
      // Skip `enter` for a timer that leaves the client connected, such as a heartbeat. That timer runs none of the
      // program's code, and draining microtasks is slow in some browsers.
      if (!wasConnected || this.zk.state !== 'connected') this.#run.enter(this.#actor);
    };
    return {
      now: () => clock.now(),
      wallTime: () => clock.wallTime(),
      after: (delayMs, task) => clock.after(delayMs, entering(task)),
      soon: (task) => clock.soon(entering(task)),
    };
  }

  #stateChanged(state: ClientState): void {
    const run = this.#run;
    const actor = this.#actor;
    if (this.#traced !== null) this.#traced.state = state;
    if (state === 'connected' && this.#traced !== null) {
      actor.server = this.#server;
      run.sessions.set(this.zk.sessionId, this.#traced);
    }
    actor.reportStatus();
    run.emit(actor.name, { type: 'state', state });
  }

  #watchChanged(call: Call): void {
    const run = this.#run;
    const isRemoval = call.method === 'removeWatches';
    this.#endWatches(
      ({ subject, method }) => subject === call.subject && (isRemoval || method === call.method),
    );
    if (isRemoval || run.recorder === null) return;
    const watch = { call, fromMs: run.time.nowMs, toMs: null };
    this.#watches.push(watch);
    run.trace.watches.push(watch);
  }

  #watchFired({ type, path }: WatcherEvent): void {
    const eventType = eventTypeFromInt(type);
    const name = eventType === null ? String(type) : eventTypeName(eventType);
    this.#endWatches(
      ({ subject, method }) =>
        subject === path &&
        method !== 'addWatch' &&
        (name === 'NodeDeleted' || (name === 'NodeChildrenChanged') === (method === 'getChildren')),
    );
    const run = this.#run;
    const client = this.#actor.name;
    if (client !== null && run.recorder !== null)
      run.trace.notifications.push({ ...run.moment(), client, name, path });
    run.progress();
    run.emit(client, { type: 'watch', name, path });
  }

  #endWatches(matches: (call: Call) => boolean): void {
    for (const watch of this.#watches) if (matches(watch.call)) watch.toMs = this.#run.time.nowMs;
    this.#watches = this.#watches.filter(({ toMs }) => toMs === null);
  }
}

function traceSession(run: Run, client: string): TracedSession {
  const { opened } = run.trace;
  const session: TracedSession = {
    client,
    number: 1 + (opened.findLast((each) => each.client === client)?.number ?? 0),
    order: run.nextOrder(),
    site: run.recorder === null ? null : captureSite(),
    state: 'connecting',
  };
  opened.push(session);
  return session;
}
