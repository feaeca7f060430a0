/** The timeouts that are running: learners that wait for their leader, new leaders that wait for a quorum, and sessions that wait for their client. Pure. */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { SessionId } from '../../../core/wire/ids.ts';
import { originOf } from '../../recording/past/witness.ts';
import { isHeartbeat, isRare } from '../../recording/thinning.ts';

export interface Timeout {
  readonly endsAtMs: number;
  readonly timeoutMs: number;
}

/**
 * `endsAtMs` is on the clock of the server that reported the timeout, not on the timeline's clock.
 */
export interface ReportedTimeout extends Timeout {
  readonly record: ProbeRecord;
}

interface Learner {
  /** The server that the learner is connected to: the leader, or for an observer possibly a follower. */
  readonly master: number;
  /** `syncLimit`. Null until the learner is up to date, and in older films. */
  readonly timeoutMs: number | null;
  /** The last packet received from the master. Null unless the learner's packets are recorded. */
  readonly heard: ProbeRecord | null;
  /**
   * How many rounds of pings the master has sent since `heard`. Rounds during a fault of the link
   * are not counted.
   */
  readonly missedCount: number;
  /** The peer link's timeout. In a room, the link to a silent tab breaks before `syncLimit` expires. */
  readonly link: ReportedTimeout | null;
}

/** The leader reports only the sessions that expire first, and no view shows more. */
const MAX_SESSION_COUNT = 32;
/**
 * How many ping rounds may pass without a recorded ping. One is allowed, because a ping may still
 * be in flight. If more pass on a healthy link, the pings are arriving but are not being recorded.
 */
const MAX_MISSED_COUNT = 1;

/** A room's leader pings once a second. */
const MAX_PING_GAP_MS = 2_000;

export class Timeouts {
  readonly #hasEveryPacket: boolean;
  #learners = new Map<number, Learner>();
  #leaders = new Map<number, ReportedTimeout>();
  #sessions = new Map<SessionId, ReportedTimeout>();

  constructor(hasEveryPacket: boolean) {
    this.#hasEveryPacket = hasEveryPacket;
  }

  copy(): Timeouts {
    const copy = new Timeouts(this.#hasEveryPacket);
    copy.#learners = new Map(this.#learners);
    copy.#leaders = new Map(this.#leaders);
    copy.#sessions = new Map(this.#sessions);
    return copy;
  }

  masterOf(sid: number): number | null {
    return this.#learners.get(sid)?.master ?? null;
  }

  /** Call when the learner has stopped, or has changed its leader without this page seeing the events. */
  forgetLearner(sid: number): void {
    this.#learners.delete(sid);
  }

  /** When the learner will give up, unless it hears from its master. `isTabSilent`: keep-alives have stopped too. */
  ofLearner(sid: number, isTabSilent: boolean): ReportedTimeout | null {
    const learner = this.#learners.get(sid);
    if (learner === undefined) return null;
    const { timeoutMs, heard, link, missedCount } = learner;
    const own =
      timeoutMs === null || heard === null || missedCount > MAX_MISSED_COUNT
        ? null
        : { record: heard, timeoutMs, endsAtMs: heard.timeMs + timeoutMs };
    if (!isTabSilent) return own;
    return link && (own !== null && own.endsAtMs < link.endsAtMs ? own : link);
  }

  /**
   * Returns when a new leader will step down, unless a quorum completes the current step of
   * establishing its epoch.
   */
  ofNewLeader(sid: number): ReportedTimeout | null {
    return this.#leaders.get(sid) ?? null;
  }

  get sessionIds(): readonly SessionId[] {
    return [...this.#sessions.keys()];
  }

  ofSession(id: SessionId): ReportedTimeout | null {
    return this.#sessions.get(id) ?? null;
  }

  /** `isOpen` says whether messages pass from one server to another without a fault. */
  read(record: ProbeRecord, isOpen: (from: number, to: number) => boolean): void {
    if (record.event.type === 'pingCheck') this.#countMissed(Number(record.sid), isOpen);
    this.#readLearner(record);
    this.#readLeader(record);
    this.#readSessions(record);
  }

  #countMissed(master: number, isOpen: (from: number, to: number) => boolean): void {
    for (const [sid, learner] of this.#learners)
      if (learner.master === master && isOpen(master, sid))
        this.#learners.set(sid, { ...learner, missedCount: learner.missedCount + 1 });
  }

  #readLeader(record: ProbeRecord): void {
    const { event, timeMs } = record;
    const sid = Number(record.sid);
    const isStep = event.type === 'epochProposed' || event.type === 'epochAcked';
    if (!isStep && event.type !== 'state' && event.type !== 'established') return;
    const running = isStep ? this.#leaders.get(sid)?.timeoutMs : undefined;
    const timeoutMs = event.type === 'state' ? event.timeoutMs : running;
    if (timeoutMs === undefined) this.#leaders.delete(sid);
    else this.#leaders.set(sid, { record, timeoutMs, endsAtMs: timeMs + timeoutMs });
  }

  #readLearner(record: ProbeRecord): void {
    const { sid, event, timeMs } = record;
    const id = Number(sid);
    if (event.type === 'state') this.#learners.delete(id);
    else if (event.type === 'synchronizing') {
      this.#learners.set(id, {
        master: Number(event.leader),
        timeoutMs: null,
        heard: null,
        missedCount: 0,
        link: null,
      });
    }
    const learner = this.#learners.get(id);
    if (learner === undefined) return;
    if (event.type === 'upToDate')
      this.#learners.set(id, { ...learner, timeoutMs: event.timeoutMs ?? null });
    if (!('peer' in event) || Number(event.peer) !== learner.master) return;
    if (event.type === 'received' && (this.#hasEveryPacket || !isRare(event))) {
      // An inherited past has the packets of writes, but pings at most around faults. Without a
      // recent ping, the learner has probably received a later packet than this one.
      const hasPings = learner.heard !== null && timeMs - learner.heard.timeMs < MAX_PING_GAP_MS;
      const heard =
        originOf(record) === undefined || isHeartbeat(event) || hasPings ? record : null;
      this.#learners.set(id, { ...learner, heard, missedCount: 0 });
    } else if (
      event.type === 'link' &&
      event.state !== 'down' &&
      (event.timeout || event.state === 'up')
    ) {
      const { timeout } = event;
      const link = timeout
        ? { record, timeoutMs: timeout.timeoutMs, endsAtMs: timeMs + timeout.leftMs }
        : null;
      this.#learners.set(id, { ...learner, link });
    }
  }

  #readSessions(record: ProbeRecord): void {
    const { event, timeMs } = record;
    const start = (id: SessionId, timeoutMs: number, leftMs = timeoutMs): void =>
      void this.#sessions.set(id, { record, timeoutMs, endsAtMs: timeMs + leftMs });
    if (event.type === 'pingCheck') {
      this.#sessions.clear();
      for (const { sessionId, timeoutMs, leftMs } of event.expiries ?? [])
        start(sessionId, timeoutMs, leftMs);
    } else if (event.type === 'established') {
      // A new leader gives every session its full timeout.
      for (const [id, { timeoutMs }] of this.#sessions) start(id, timeoutMs);
    } else if (event.topic === 'session') {
      if (event.type === 'closed') this.#sessions.delete(event.sessionId);
      if (event.type === 'opened' && this.#sessions.size < MAX_SESSION_COUNT)
        start(event.sessionId, event.timeoutMs);
    }
  }
}
