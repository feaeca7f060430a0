/** The log of a server process: one readable line per event on standard output. */

import { escapeControls } from '../core/base/userText.ts';
import type { PeerConfig } from '../core/config/peerConfig.ts';
import type { Clock } from '../core/ports/clock.ts';
import type { Probe, ProbeEvent, ProbeTopic, StopCause } from '../core/ports/probe.ts';
import { RECONNECTED_CLOSE_REASON } from '../core/quorum/leader/connectedAgain.ts';
import { counterOf, type Sid } from '../core/wire/ids.ts';
import { type LogLevel, type LogMessage, logMessagesFor } from './logMessages.ts';
import { nodeClock } from '../platform/node/nodeClock.ts';
import { RepeatedLines } from './repeatedLines.ts';
import { RefusalLog } from './refusalLog.ts';
import { SilentPeers } from './silentPeers.ts';

/** The topics that are logged. Individual packets and requests appear only in the page's views. */
const LOGGED_TOPICS: ReadonlySet<ProbeTopic> = new Set([
  'peer',
  'election',
  'zab',
  'storage',
  'session',
  'connection',
  'room',
]);

/** A server that keeps rejoining its leader repeats the lines of these topics. */
const REPEATED_TOPICS: ReadonlySet<ProbeTopic> = new Set(['peer', 'election', 'zab', 'storage']);

/** Shorter than the longest interval between votes, which is a minute. */
const UNKNOWN_LEADER_PERIOD_MS = 30_000;
/** Votes for further unknown servers in one period are not logged. */
const MAX_UNKNOWN_LEADER_COUNT = 10;

/** Where log lines go, and the clock that limits repeated ones. */
export interface LogOutput {
  readonly clock: Pick<Clock, 'now' | 'after'>;
  /** Adds the timestamp and writes the line. */
  write(line: string): void;
}

const STANDARD_OUTPUT: LogOutput = {
  clock: nodeClock,
  write: (line) => console.log(`${new Date().toISOString()} ${line}`),
};

/**
 * Writes a line such as `2026-03-04T01:00:00.000Z INFO [myid:1] QuorumPeer: text`. A null `myid` omits the server tag.
 */
export function log(
  level: LogLevel,
  text: string,
  source = 'tabkeeper',
  myid: Sid | null = null,
  output = STANDARD_OUTPUT,
): void {
  const server = myid === null ? '' : ` [myid:${myid}]`;
  const line = escapeControls(text.replace(/\s*\n\s*/g, ' | '));
  output.write(`${level}${server} ${source}: ${line}`);
}

/** Logs the startup lines. They include the timing settings, which explain any timeouts later in the log. */
export function logStart(
  { sid, tickTimeMs, initLimit, syncLimit }: PeerConfig,
  output = STANDARD_OUTPUT,
): void {
  const lines = [
    sid === null ? 'Starting a standalone server' : `Starting server ${sid}`,
    `tickTime set to ${tickTimeMs} ms`,
    ...(syncLimit === 0 ? [] : [`initLimit set to ${initLimit}`, `syncLimit set to ${syncLimit}`]),
  ];
  for (const line of lines) log('INFO', line, 'tabkeeper', sid, output);
}

export class LogProbe implements Probe {
  readonly #sid: Sid;
  readonly #stopped: (cause: StopCause) => void;
  readonly #output: LogOutput;
  readonly #duplicateMyids: DuplicateMyidDetector;
  readonly #silentPeers: SilentPeers;
  readonly #refusals: RefusalLog;
  readonly #repeated: RepeatedLines;
  /** The servers that cannot be reached, and why. They are retried every few seconds. */
  readonly #notReached = new Map<Sid, string>();
  /** Each server's last vote. Votes are resent until the election ends. */
  readonly #votes = new Map<Sid, string>();
  /** When a vote for each unknown server was last logged. */
  readonly #unknownLeadersMs = new Map<Sid, number>();
  /** The versions of the reconfigurations in the last logged membership. */
  #reconfigurations = '';
  /** Whether the server is giving up its role. A leader then closes its learners' connections itself. */
  #isLeavingRole = false;

  /** `stopped` is called when the server has stopped for good. */
  constructor(sid: Sid, stopped: (cause: StopCause) => void, output = STANDARD_OUTPUT) {
    this.#sid = sid;
    this.#stopped = stopped;
    this.#output = output;
    this.#duplicateMyids = new DuplicateMyidDetector(output.clock);
    this.#silentPeers = new SilentPeers(output.clock);
    this.#refusals = new RefusalLog(output.clock);
    this.#repeated = new RepeatedLines(output.clock, (message) => this.#write(message));
  }

  watches(topic: ProbeTopic): boolean {
    return LOGGED_TOPICS.has(topic);
  }

  emit(event: ProbeEvent): void {
    if (event.topic === 'peer' && (event.type === 'serving' || event.type === 'state')) {
      this.#isLeavingRole = event.type === 'serving' && !event.serving;
    }
    if (this.#isLeavingRole && event.type === 'learnerDropped') return;
    if (this.#isAlreadyLogged(event)) return;
    const changesMembers = this.#changesMembers(event);
    for (const message of logMessagesFor(event, this.#sid)) {
      const namesFolder = event.type === 'warning' && event.folder !== undefined;
      // Once a tree differs, every later transaction has the wrong digest.
      const mayRepeat =
        event.type === 'digestMismatch' ||
        (message.level !== 'ERROR' && REPEATED_TOPICS.has(event.topic) && !namesFolder);
      if (mayRepeat && !changesMembers) this.#repeated.add(message);
      else this.#write(message);
    }
    const warning = this.#duplicateMyids.warningFor(event);
    if (warning !== null) this.#write({ level: 'WARN', source: 'Leader', text: warning });
    const silence = this.#silentPeers.warningFor(event);
    if (silence !== null) this.#write({ level: 'WARN', source: 'QuorumCnxManager', text: silence });
    if (event.topic === 'connection') {
      for (const text of this.#refusals.linesFor(event)) {
        this.#write({ level: 'WARN', source: 'ServerCnxn', text });
      }
    }
    if (event.topic === 'peer' && event.type === 'stopped') this.#stopped(event.cause);
  }

  #write({ level, text, source }: LogMessage): void {
    log(level, text, source, this.#sid, this.#output);
  }

  /** Such lines differ only in their numbers, but a reader needs every one to know who the voters are. */
  #changesMembers(event: ProbeEvent): boolean {
    if (event.topic !== 'peer') return false;
    if (event.type === 'state') return event.cause.kind === 'reconfigured';
    if (event.type !== 'membership') return false;
    const previous = this.#reconfigurations;
    // Every leader gives the initial configuration a new version, whose counter is 0.
    this.#reconfigurations = [event.active, event.next]
      .map((config) => (config !== null && counterOf(config.version) !== 0n ? config.version : ''))
      .join();
    return this.#reconfigurations !== previous;
  }

  /** Whether the event is already in the log, and nothing has changed since. */
  #isAlreadyLogged(event: ProbeEvent): boolean {
    if (event.topic === 'connection' && event.type === 'opened' && event.peer !== undefined) {
      this.#notReached.delete(event.peer);
    }
    if (event.topic !== 'election') return false;
    if (event.type === 'roundStarted') this.#votes.clear();
    if (event.type === 'ignored' && event.unknownLeader !== undefined)
      return this.#hasWarnedOf(event.unknownLeader);
    if (event.type === 'notReached') return isUnchanged(this.#notReached, event.peer, event.reason);
    if (event.type !== 'notificationSent' && event.type !== 'notificationReceived') return false;
    const { state, round, vote } = event;
    const voter = event.type === 'notificationSent' ? this.#sid : event.peer;
    return isUnchanged(this.#votes, voter, `${state} ${round} ${vote.leader} ${vote.zxid}`);
  }

  /** The warning is repeated, so that a rotated log still says why the server stays out. */
  #hasWarnedOf(unknownLeader: Sid): boolean {
    const nowMs = this.#output.clock.now();
    for (const [sid, atMs] of this.#unknownLeadersMs)
      if (nowMs - atMs >= UNKNOWN_LEADER_PERIOD_MS) this.#unknownLeadersMs.delete(sid);
    if (this.#unknownLeadersMs.has(unknownLeader)) return true;
    if (this.#unknownLeadersMs.size >= MAX_UNKNOWN_LEADER_COUNT) return true;
    this.#unknownLeadersMs.set(unknownLeader, nowMs);
    return false;
  }
}

/** Stores the value, and returns whether it was already there. */
function isUnchanged(values: Map<Sid, string>, peer: Sid, value: string): boolean {
  const previous = values.get(peer);
  values.set(peer, value);
  return previous === value;
}

/**
 * Number of replaced connections within the window that indicates a duplicate myid. A single server cannot reach this
 * count unless the leader fails to notice each lost connection.
 */
const DUPLICATE_MYID_COUNT = 10;
const DUPLICATE_MYID_WINDOW_MS = 10_000;
/** The warning is repeated at this interval while both servers run. */
const WARNING_PERIOD_MS = 60_000;

/**
 * Detects, from a leader's events, that two followers have the same myid. Each one's new connection replaces the
 * other's, which then reconnects at once.
 */
export class DuplicateMyidDetector {
  readonly #clock: Pick<Clock, 'now'>;
  /** The times at which each server's connection was recently replaced, oldest first. */
  readonly #replacedMs = new Map<Sid, readonly number[]>();
  readonly #warnedMs = new Map<Sid, number>();

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  /** Returns a warning if this event reveals a duplicate myid, otherwise null. */
  warningFor(event: ProbeEvent): string | null {
    if (event.type !== 'learnerDropped' || event.reason !== RECONNECTED_CLOSE_REASON) return null;
    const { learner } = event;
    const nowMs = this.#clock.now();
    const times = [...(this.#replacedMs.get(learner) ?? []), nowMs].slice(-DUPLICATE_MYID_COUNT);
    this.#replacedMs.set(learner, times);
    const [first = nowMs] = times;
    if (times.length < DUPLICATE_MYID_COUNT || nowMs - first > DUPLICATE_MYID_WINDOW_MS)
      return null;
    if (nowMs - (this.#warnedMs.get(learner) ?? -Infinity) < WARNING_PERIOD_MS) return null;
    this.#warnedMs.set(learner, nowMs);
    return `Two servers have the same myid, ${learner}: each time one connects, the other loses its connection`;
  }
}
