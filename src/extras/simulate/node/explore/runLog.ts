/**
 * Records the sessions and calls of one run. The explanation of a failure is built from this trace.
 */

import type { SessionEvent } from '../../../../core/ports/probe.ts';
import { nodeClock } from '../../../../platform/node/nodeClock.ts';
import { type Call, isWrite, type Moment, Trace, type TracedSession } from '../../trace.ts';
import {
  type AimedFault,
  isTarget,
  type RecordedRequest,
  RequestCounter,
  type Timing,
} from './targets.ts';
import type { Watches } from './watches.ts';
import type { DecodedRequest } from './wireCalls.ts';

/** Maximum number of calls to record. Later calls are still forwarded. */
export const MAX_CALL_COUNT = 50_000;

export interface Session {
  /** Null for a session on the admin address. */
  readonly traced: TracedSession | null;
  readonly timeoutMs: number;
  /** The watches of the session's current connection, or null while the session has no connection. */
  watches: Watches | null;
  /** The watches of each connection so far. */
  readonly connections: Watches[];
  lastCall: Call | null;
  state: 'open' | 'closed' | 'expired';
}

export class RunLog {
  readonly trace = new Trace();
  readonly sessions = new Map<bigint, Session>();
  /** The requests that a fault can target. */
  readonly requests: RecordedRequest[] = [];
  readonly fault: AimedFault | null;
  /** The call that `fault` targets. Null until the client has made that call. */
  targetCall: Call | null = null;
  lastExpiryMs = -Infinity;
  /**
   * The sessions that the leader has expired. The `closeSession` transaction cannot show that: an expiry has xid 0,
   * but a client may also close its session with xid 0.
   */
  readonly expired = new Set<bigint>();
  /** The last connection of each session that the fault disconnected. */
  readonly broken = new Map<Session, Watches>();
  readonly #timings = new Map<Call, Set<Timing>>();
  readonly #counter = new RequestCounter();
  #order = 0;

  constructor(fault: AimedFault | null) {
    this.fault = fault;
  }

  get isFull(): boolean {
    return this.trace.calls.length >= MAX_CALL_COUNT;
  }

  moment(): Moment {
    return { timeMs: nodeClock.now(), order: ++this.#order };
  }

  findOrAddSession(id: bigint, timeoutMs: number, isAdmin: boolean): Session {
    const known = this.sessions.get(id);
    if (known !== undefined) return known;
    const client = `Client ${this.trace.opened.length + 1}`;
    const traced: TracedSession | null = isAdmin
      ? null
      : { client, number: 1, order: this.#order, site: null, state: 'connected' };
    if (traced !== null) this.trace.opened.push(traced);
    const session: Session = {
      traced,
      timeoutMs,
      watches: null,
      connections: [],
      lastCall: null,
      state: 'open',
    };
    this.sessions.set(id, session);
    return session;
  }

  /** Records the end of a session. Every server reports the same event, and only the first report counts. */
  sessionClosed({ sessionId, ephemerals }: SessionEvent & { type: 'closed' }): void {
    const session = this.sessions.get(sessionId);
    if (session?.state !== 'open') return;
    const type = this.expired.has(sessionId) ? 'expired' : 'closed';
    const moment = this.moment();
    session.state = type;
    if (type === 'expired') this.lastExpiryMs = moment.timeMs;
    const { traced } = session;
    if (traced === null) return;
    const { client, state } = traced;
    this.trace.sessions.push({ ...moment, type, client, state, ephemerals, session: traced });
  }

  addCall(session: Session, { method, subject, args = [], watch = null }: DecodedRequest): Call {
    const client = session.traced?.client ?? null;
    const targets =
      client === null || this.isFull ? null : this.#counter.next(client, method, subject);
    const { timeMs: fromMs, order } = this.moment();
    const call: Call = {
      client,
      kind: 'request',
      method,
      count: targets?.byMethod.count ?? 0,
      subject,
      fromMs,
      order,
      args,
      site: null,
      session: session.traced,
      server: null,
      setsWatch: watch !== null,
      end: null,
      lostReply: null,
    };
    if (targets !== null) {
      const request = { ...targets, isWrite: isWrite(call), timings: new Set<Timing>() };
      if (watch !== null) this.#timings.set(call, request.timings);
      this.requests.push(request);
      if (this.fault !== null && isTarget(request, this.fault.target)) this.targetCall = call;
    }
    // Leave `getConfig` out of the trace. Curator reads the configuration after every reconnection, and those reads
    // would only clutter the account.
    if (method === 'getConfig') return call;
    if (!this.isFull) this.trace.calls.push(call);
    session.lastCall = call;
    return call;
  }

  /**
   * Called when a client is waiting for the watches of these calls, and so could be disconnected.
   * Records this as a place for a `disconnect` fault in later runs. Returns whether this run's
   * fault should be injected here.
   */
  offerDisconnect(calls: readonly Call[], timing: Timing): boolean {
    // Record the opportunity only for the last call, because one disconnection affects all these watches.
    for (const last of calls.slice(-1)) this.#timings.get(last)?.add(timing);
    return this.fault?.timing === timing && calls.some((call) => call === this.targetCall);
  }

  /**
   * Whether the run's fault is injected at this call's request or reply. False for `disconnect`,
   * which comes later, while the client waits for the call's watch.
   */
  strikes(call: Call): boolean {
    return call === this.targetCall && this.fault?.kind !== 'disconnect';
  }

  /** Records that the run's fault has taken effect. */
  injected(text: string): void {
    const { fault, targetCall: call } = this;
    if (fault === null || call === null || call.client === null) return;
    const { kind, target: at } = fault;
    const { client } = call;
    const { timeMs, order } = this.moment();
    const durationMs = kind === 'expire' ? Infinity : 0;
    for (const session of this.sessions.values()) {
      const { traced, connections, state } = session;
      const isHit =
        kind === 'crashLeader' ? traced !== null && state === 'open' : traced === call.session;
      const last = connections.at(-1);
      if (isHit && last !== undefined) this.broken.set(session, last);
    }
    this.trace.faults.push({
      scheduled: { kind, client, at, durationMs },
      injected: {
        kind,
        client,
        servers: [],
        fromMs: timeMs,
        toMs: timeMs + durationMs,
        label: kind,
        text,
      },
      order,
      call: this.strikes(call) ? call : null,
    });
  }
}
