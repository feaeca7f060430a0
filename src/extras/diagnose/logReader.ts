/**
 * Streams a server's log and keeps only the relevant entries, so that a file of gigabytes takes little memory. Pure.
 */

import { CollectorLog, type CollectorPause, JVM_STARTUP_MS } from './collectorLog.ts';
import {
  BoundedList,
  copySubstring,
  type LogFact,
  FactStore,
  truncateForDisplay,
} from './factStore.ts';
import { EntryJoiner, type LogEntry } from './logEntries.ts';
import { LineSplitter } from './lineSplitter.ts';
import type { LogLine } from './logLine.ts';
import { ProcessTraits } from './processTraits.ts';
import { type LoggedId, parseMyid } from './textLayout.ts';
import { type MissingDate, type Timestamp, toEpochMs, roundToDays } from './timestamps.ts';

/** A period without any log line. */
export interface Silence {
  readonly fromMs: number;
  readonly toMs: number;
  /** The number of the first line after the silence. */
  readonly line: number;
  readonly text: string;
}

/**
 * One server's entries in one file. The output of `docker compose logs` or `kubectl logs` can
 * contain several servers.
 */
export interface LogSource<Id = number> {
  /** The container, pod or host that the lines' prefix names; empty if there is none. */
  readonly from: string;
  /** The relevant entries, in file order. */
  readonly facts: readonly LogFact[];
  /** The number of entries dropped because there were too many of their type. */
  readonly leftOutCount: number;
  readonly silences: readonly Silence[];
  readonly firstMs: number;
  readonly lastMs: number;
  /** Whether the timestamps include a time zone. If not, they are parsed as UTC. */
  readonly isZoned: boolean;
  /** The part of the date that the timestamps lack. See `inferDateShifts`. */
  readonly missingDate: MissingDate;
  /** The server id that appears most often; null if none appears. */
  readonly myid: Id | null;
  /** The ids of the servers whose lines are mixed in this source; empty if there is only one. */
  readonly mixedMyids: readonly LoggedId[];
  readonly entryCount: number;
  /** An application wrote it, with a ZooKeeper client and no server. */
  readonly isClient: boolean;
}

/** Shorter silences are normal in every log. */
const MIN_SILENCE_MS = 1_500;
const MAX_SILENCE_COUNT = 4_000;
/**
 * Two servers share the file if a second id occurs at least this often, relative to the most
 * frequent id.
 */
const MIXED_FRACTION = 0.1;
/**
 * For layouts without a server id field, the search for an id stops after this many entries,
 * provided that one was found.
 */
const MAX_SEARCHED_ENTRIES = 20_000;
/** Thread names and messages in which a server gives its own id, never a peer's. */
const MYID =
  /\b(?:my[iI]d[=:] ?|[Mm]y id = +|SyncThread:|CommitProcessor:|RequestProcessor:|ProcessThread\(sid:)(\d{1,19})\b|^(\d{1,19}) is accepting connections now|^Have smaller server identifier, so dropping the connection: \(\d+, (\d{1,19})\)/;
const SERVER_START = /^Starting (?:quorum peer|server$)/;
const MEMBER_START = /^(?:Starting quorum peer|LOOKING$)/;
/** Maximum number of GC pauses buffered between two entries. A file with more is a GC log. */
const MAX_PENDING_PAUSES = 1_000;
/** Threads log slightly out of order, but not by this much. */
const MIN_REWIND_MS = 1_000;
/** A server names its id within this many entries of its start. */
const MAX_UNDECIDED_COUNT = 500;
const MAX_JOINED_COUNT = 200;

export class LogReader {
  readonly #entries: EntryJoiner;
  readonly #lines: LineSplitter;
  readonly #origins = new Map<string, OriginReader>();

  constructor() {
    this.#entries = new EntryJoiner({
      entry: (entry) => this.#origin(entry.from).addEntry(entry),
      otherLine: (line, number) => this.#origin(line.from).addOtherLine(line, number),
    });
    this.#lines = new LineSplitter((text, number) => this.#entries.line(text, number));
  }

  get lineCount(): number {
    return this.#lines.lineCount;
  }

  /** The long pauses if the file contains only GC output; otherwise null. Valid after `end`. */
  get collectorPauses(): readonly CollectorPause[] | null {
    const sources = [...this.#origins.values()].flatMap((origin) => origin.sources);
    if (sources.some(({ hasEntries }) => hasEntries)) return null;
    return sources.map(({ collector }) => collector.pauses).find((each) => each !== null) ?? null;
  }

  push(bytes: Uint8Array): void {
    this.#lines.push(bytes);
  }

  /** Finishes reading and returns one source per server, or none if no line has a known layout. */
  end(): readonly LogSource<LoggedId>[] {
    this.#lines.end();
    this.#entries.end();
    return [...this.#origins.values()].flatMap((origin) => origin.end());
  }

  #origin(from: string): OriginReader {
    const known = this.#origins.get(from);
    if (known !== undefined) return known;
    const origin = new OriginReader(copySubstring(from));
    this.#origins.set(origin.from, origin);
    return origin;
  }
}

/**
 * Separates logs that were concatenated, as with `cat`. Where the next log starts, the time jumps
 * back and the server id changes.
 */
class OriginReader {
  readonly from: string;
  readonly sources: SourceReader[];
  #current: SourceReader;
  #lastMs = -Infinity;
  /** The entries since the time jumped back, buffered until an entry names its server. */
  #undecided: LogEntry[] | null = null;

  constructor(from: string) {
    this.from = from;
    this.#current = new SourceReader(from);
    this.sources = [this.#current];
  }

  addEntry(entry: LogEntry): void {
    if (entry.timeMs < this.#lastMs - MIN_REWIND_MS) {
      this.#decide(null);
      this.#undecided = [];
    }
    this.#lastMs = entry.timeMs;
    if (this.#undecided === null) return this.#current.addEntry(entry);
    this.#undecided.push(entry);
    const myid = findMyid(entry);
    if (myid !== null || this.#undecided.length >= MAX_UNDECIDED_COUNT) this.#decide(myid);
  }

  addOtherLine(line: LogLine, number: number): boolean {
    return this.#current.addOtherLine(line, number);
  }

  end(): readonly LogSource<LoggedId>[] {
    this.#decide(null);
    const sources = this.sources.filter(({ hasEntries }) => hasEntries).map((each) => each.end());
    if (sources.length < 2) return sources;
    return sources.map((each) => ({ ...each, from: `${this.from} myid ${each.myid}`.trim() }));
  }

  #decide(myid: LoggedId | null): void {
    const isOther = myid !== null && (this.#current.myid ?? myid) !== myid;
    if (isOther && this.sources.length < MAX_JOINED_COUNT) {
      const known = this.sources.find((source) => source.myid === myid);
      this.#current = known ?? new SourceReader(this.from);
      if (known === undefined) this.sources.push(this.#current);
    }
    for (const entry of this.#undecided ?? []) this.#current.addEntry(entry);
    this.#undecided = null;
  }
}

function findMyid({ myid, thread, message }: LogEntry): LoggedId | null {
  if (myid !== null) return myid;
  const match = MYID.exec(thread) ?? MYID.exec(message);
  return match === null ? null : parseMyid(match[1] ?? match[2] ?? match[3]);
}

/** A GC pause found in a server's log. Its time is determined once the next entry is known. */
interface PendingPause extends CollectorPause {
  readonly collectedAt: Timestamp | null;
}

class SourceReader {
  readonly from: string;
  readonly collector = new CollectorLog((pause) => {
    if (this.#pauses.length >= MAX_PENDING_PAUSES) return;
    this.#pauses.push({ ...pause, collectedAt: this.#collectedAt });
  });
  readonly #facts = new FactStore();
  readonly #traits = new ProcessTraits();
  readonly #silences = new BoundedList<Silence>(MAX_SILENCE_COUNT);
  readonly #myids = new Map<LoggedId, number>();
  #pauses: PendingPause[] = [];
  /** The log collector's timestamp for the current line. */
  #collectedAt: Timestamp | null = null;
  #previous: LogEntry | null = null;
  #startedMs: number | null = null;
  #firstMs = Infinity;
  #lastMs = -Infinity;
  #isZoned = false;
  /**
   * The server id in the latest start-up line of an ensemble member. Null until the log has such a
   * line.
   */
  #memberMyid: LoggedId | null = null;
  #entryCount = 0;

  constructor(from: string) {
    this.from = from;
  }

  get hasEntries(): boolean {
    return this.#entryCount > 0;
  }

  get myid(): LoggedId | null {
    return mostFrequent(this.#myids);
  }

  addEntry(entry: LogEntry): void {
    if (this.#pauses.length > 0) this.#placePauses(entry, entry.line);
    this.#entryCount += 1;
    this.#noteTime(entry);
    this.#noteMyid(entry);
    if (SERVER_START.test(entry.message)) this.#startedMs = entry.timeMs;
    this.#facts.add(entry);
    this.#traits.add(entry);
    if (this.#traits.lacksClientPort(entry)) {
      // ZooKeeper logs no warning about this, so add the warning that `tabkeeper server` would log.
      this.#facts.add({
        ...entry,
        level: 'warn',
        message: 'No client port is open',
        original: entry.message,
      });
    }
    this.#previous = entry;
  }

  /** Returns whether the line is GC output. */
  addOtherLine({ text, collectedAt }: LogLine, number: number): boolean {
    this.#collectedAt = collectedAt;
    return this.collector.line(text.trimStart(), number);
  }

  end(): LogSource<LoggedId> {
    if (this.#previous !== null) this.#placePauses(this.#previous, Infinity);
    return {
      from: this.from,
      facts: this.#facts.all,
      leftOutCount: this.#facts.leftOutCount,
      silences: this.#silences.all,
      firstMs: this.#firstMs,
      lastMs: this.#lastMs,
      isZoned: this.#isZoned,
      missingDate: this.#previous?.missingDate ?? 'none',
      myid: this.myid,
      mixedMyids: mixedIn(this.#myids),
      entryCount: this.#entryCount,
      isClient: this.#traits.isClient,
    };
  }

  /**
   * Adds the pending pauses before `beforeLine` as entries in the format of ZooKeeper's pause
   * monitor.
   */
  #placePauses(nearest: LogEntry, beforeLine: number): void {
    for (const pause of this.#pauses.filter(({ line }) => line < beforeLine)) {
      const timeMs = this.#endOf(pause, nearest);
      if (pause.line > nearest.line) this.#lastMs = Math.max(this.#lastMs, timeMs);
      this.#facts.add({
        ...nearest,
        line: pause.line,
        text: pause.text,
        timeMs,
        level: 'info',
        thread: '',
        message: `Detected pause in JVM or host machine (eg GC): pause of approximately ${pause.tookMs} ms`,
        trace: ['GC pool'],
      });
    }
    this.#pauses = this.#pauses.filter(({ line }) => line >= beforeLine);
  }

  /**
   * Returns the time at which the pause ended. Without a timestamp, it is estimated from the
   * surrounding entries.
   */
  #endOf(pause: PendingPause, nearest: LogEntry): number {
    const { stamp, collectedAt, uptimeMs, tookMs } = pause;
    const timestamp = stamp ?? (collectedAt?.zoneMinutes === null ? null : collectedAt);
    if (timestamp !== null) {
      const timeMs = nearest.isZoned ? toEpochMs(timestamp) : timestamp.localMs;
      return nearest.missingDate === 'none'
        ? timeMs
        : timeMs + roundToDays(nearest.timeMs - timeMs);
    }
    const earliestMs = this.#lastMs + tookMs;
    const latestMs = pause.line < nearest.line ? nearest.timeMs : Infinity;
    if (uptimeMs === null || this.#startedMs === null) {
      return latestMs === Infinity ? earliestMs : latestMs;
    }
    const estimateMs = this.#startedMs - JVM_STARTUP_MS + uptimeMs;
    return Math.min(Math.max(estimateMs, earliestMs), latestMs);
  }

  /**
   * Updates the time range and records silences. Threads log slightly out of order, so a silence
   * starts at the latest time seen so far.
   */
  #noteTime({ timeMs, isZoned, line, text }: LogEntry): void {
    if (timeMs - this.#lastMs >= MIN_SILENCE_MS && this.#lastMs !== -Infinity) {
      this.#silences.add({
        fromMs: this.#lastMs,
        toMs: timeMs,
        line,
        text: truncateForDisplay(text),
      });
    }
    this.#firstMs = Math.min(this.#firstMs, timeMs);
    this.#lastMs = Math.max(this.#lastMs, timeMs);
    this.#isZoned ||= isZoned;
  }

  #noteMyid(entry: LogEntry): void {
    const isSearching = this.#entryCount <= MAX_SEARCHED_ENTRIES || this.#myids.size === 0;
    const named = isSearching ? findMyid(entry) : entry.myid;
    if (named !== null && MEMBER_START.test(entry.message)) {
      // A standalone server without a myid logs its id as 0. Once it starts as an ensemble member
      // with a real id, forget the 0, or the log would seem to mix two servers.
      if (this.#memberMyid === null && named !== 0) this.#myids.delete(0);
      this.#memberMyid = named;
    }
    if (named !== null) this.#myids.set(named, (this.#myids.get(named) ?? 0) + 1);
  }
}

/**
 * Returns the frequent ids if there are several, which means that several servers share the log.
 */
function mixedIn(counts: ReadonlyMap<LoggedId, number>): readonly LoggedId[] {
  const most = Math.max(0, ...counts.values());
  const frequent = [...counts].filter(([, count]) => count >= MIXED_FRACTION * most);
  return frequent.length > 1 ? frequent.map(([myid]) => myid).sort((a, b) => (a < b ? -1 : 1)) : [];
}

function mostFrequent(counts: ReadonlyMap<LoggedId, number>): LoggedId | null {
  let best: LoggedId | null = null;
  for (const [value, count] of counts) if (count > (counts.get(best ?? NaN) ?? 0)) best = value;
  return best;
}
