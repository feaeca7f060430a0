/**
 * Types that describe an incident, as reconstructed from the files of one or more ZooKeeper
 * servers. Times are milliseconds since 1970 on a common clock, unless a comment says otherwise.
 */

import type { Batch } from '../../events/model/index.ts';
import type { ProbeRecord } from '../../core/ports/probe.ts';

export interface Incident {
  readonly files: readonly IncidentFile[];
  /** Sorted by `server`. */
  readonly servers: readonly IncidentServer[];
  /** The number of voters, from the configuration or else from the votes; null if unknown. */
  readonly voterCount: number | null;
  /**
   * The initial members, if the logs show that the membership changes. `voterCount` is then the
   * initial count too.
   */
  readonly members?: { readonly voters: readonly number[]; readonly observers: readonly number[] };
  /** The period from the first known event to the last; null if there are no events. */
  readonly span: Span | null;
  /**
   * The replay events, as batches to add to a `Timeline` in order. A batch's `missedCount` is
   * positive if some of that server's events were dropped.
   */
  readonly film: readonly LoggedBatch[];
  readonly finding: Finding;
}

export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface LoggedBatch extends Batch {
  readonly records: readonly LoggedRecord[];
}

/** A replay event with the log line it came from. `Timeline` keeps the object, so a row can link to its line. */
export interface LoggedRecord extends ProbeRecord {
  /** No line reports this event. `place` is the later line from which it was inferred. */
  readonly isInferred?: true;
  readonly place: LogLineLocation;
}

/** The location of a line in an input file. */
export interface LogLineLocation {
  /** The index in `Incident.files`. */
  readonly file: number;
  /** The line number, starting at 1. */
  readonly line: number;
  /** The line as it appears in the file, truncated if it is very long. */
  readonly text: string;
}

export interface IncidentFile {
  /** The path, prefixed with the names of any enclosing archives. */
  readonly path: string;
  readonly kind: FileKind;
  /** The size after decompression. */
  readonly sizeBytes: number;
  readonly lineCount: number;
  /** The period that the file covers; null if it is not a server's log. */
  readonly span: Span | null;
  /** The server it belongs to; null if unknown, in which case it is left out of the replay. */
  readonly server: number | null;
  /** How the server was identified, for display: “its lines name myid 2”. */
  readonly serverReason: string;
  /**
   * The UTC offset assumed for the file, in minutes east of UTC. Null if it is not a log or its
   * lines include a time zone.
   */
  readonly assumedZoneMinutes: number | null;
  /** What could not be read, for display; null if all of it was read. */
  readonly problem: string | null;
}

export type FileKind =
  | 'log'
  | 'client'
  | 'collector'
  | 'status'
  | 'configuration'
  | 'data'
  | 'other';

export interface IncidentServer {
  /** Unique in the incident: its `myid`, or an unused number if that is unknown or shared with another server. */
  readonly server: number;
  /** Null if unknown. */
  readonly myid: number | null;
  /** The id in decimal if it is 2^53 or more. `myid` is then a small number that stands in for it. */
  readonly largeMyid?: string;
  /** The display name, such as “Server 2”. It includes the file or host if the id is ambiguous. */
  readonly name: string;
  /** Host names and addresses, without ports. */
  readonly addresses: readonly string[];
  /** ZooKeeper's version, such as `3.8.0`; null if no line names it. */
  readonly version: string | null;
  readonly clock: ServerClock;
  /** The periods that its logs cover. */
  readonly covered: readonly Span[];
}

export interface ServerClock {
  /** Milliseconds to add to a time of this server to get the common time. */
  readonly offsetMs: number;
  /** The largest possible error of the offset; null if unbounded. */
  readonly uncertaintyMs: number | null;
  /**
   * `reference`: the clock that the others are compared with. `estimated`: from messages that appear in two logs.
   * `assumed`: no evidence, so the offset is 0. `chosen`: set by the user.
   */
  readonly source: 'reference' | 'estimated' | 'assumed' | 'chosen';
}

/** The diagnosis: what went wrong, as far as the files show. */
export interface Finding {
  /**
   * `found`: a cause is certain or likely. `nothingWrong`: every server served, and no warning or error is unexplained.
   * `cannotTell`: anything else.
   */
  readonly outcome: 'found' | 'cannotTell' | 'nothingWrong';
  /** The outcome in one sentence. */
  readonly summary: string;
  /** Sorted with the most likely cause first. */
  readonly causes: readonly Cause[];
  /** Warnings and errors that are neither routine nor accounted for by a cause. Errors first, then by count. */
  readonly unexplained: readonly UnexplainedLines[];
  /** Advice on what to collect next time to get a clearer diagnosis. */
  readonly collect: readonly string[];
}

/** Warnings or errors that differ only in their numbers and addresses. */
export interface UnexplainedLines {
  readonly level: 'warn' | 'error';
  /** The message of the first line. */
  readonly message: string;
  /** The innermost exception below the first line. */
  readonly exception: string | null;
  readonly count: number;
  readonly servers: readonly number[];
  readonly span: Span;
  /** The location of the first line. */
  readonly place: LogLineLocation;
}

export interface Cause {
  readonly kind: CauseKind;
  readonly certainty: Certainty;
  readonly basis: Basis;
  /** A one-sentence summary, such as “The disk of server 2 was slow.” */
  readonly title: string;
  /** How the cause led to the symptoms, in a few sentences. */
  readonly text: string;
  /** What to do about it. */
  readonly remedy: string;
  /** The affected servers, by `IncidentServer.server`. */
  readonly servers: readonly number[];
  readonly span: Span;
  /** The lines that show the cause, in order of time. Never empty. */
  readonly evidence: readonly Clue[];
  /** The ensemble has recovered by itself, so this cause is listed after all others. */
  readonly isRecovered?: true;
  /**
   * The lost server stopped responding but did not close its connections. It may be frozen and not
   * stopped.
   */
  readonly isSilent?: true;
  /** Evidence against it. */
  readonly against: readonly Clue[];
}

/**
 * `certain`: the alternatives are ruled out. `likely`: the cause fits best. `possible`: the cause
 * fits, but so do others.
 */
export type Certainty = 'certain' | 'likely' | 'possible';

/**
 * `loggedReason`: the files state or prove the cause. `guess`: the cause is inferred from symptoms,
 * such as a silence or a timeout.
 */
export type Basis = 'loggedReason' | 'guess';

export type CauseKind =
  | 'slowDisk'
  | 'fullDisk'
  | 'pause'
  | 'cutLink'
  | 'overlappingRestarts'
  | 'failedStart'
  | 'doubledId'
  | 'wrongMembers'
  | 'splitEnsemble'
  | 'noClientPort'
  | 'expiredSession'
  | 'twoOwners'
  | 'tooManyConnections'
  | 'largeNode'
  | 'cannotBind'
  | 'wrongJava'
  | 'lostData'
  | 'damagedData'
  | 'zxidRollover'
  | 'unresolvedHost'
  | 'restartLoop'
  | 'stoppedServer'
  | 'crashedServer'
  | 'unreachablePeer'
  | 'failedSync'
  | 'noQuorum'
  | 'failedTls'
  | 'failedAuthentication'
  | 'clientAhead'
  | 'wrongProtocol'
  | 'quotaExceeded'
  | 'malformedQuota'
  | 'slowClient'
  | 'wrongSetting'
  | 'roomProblem';

export interface Clue {
  /** What the line shows, or what is missing. */
  readonly text: string;
  /** Null if it is about the whole incident. */
  readonly atMs: number | null;
  readonly server: number | null;
  /** Null if no single line shows it, as with a silence. */
  readonly place: LogLineLocation | null;
}

/** An input file from the user. */
export interface IncidentInputFile {
  readonly path: string;
  readonly content: Blob;
}

/** The user's overrides. Files are identified by index, servers by `IncidentServer.server`. */
export interface Corrections {
  /** The `myid` of the server that each file belongs to. */
  readonly servers: Readonly<Record<number, number>>;
  /** Clock offsets, see {@link ServerClock}. */
  readonly offsetsMs: Readonly<Record<number, number>>;
  /** Minutes east of UTC for logs that name no time zone. */
  readonly zoneMinutes: number;
}

/** Reports reading progress. The sizes of gzip files are counted before decompression. */
export type ReadingProgress = (doneBytes: number, totalBytes: number) => void;

/** The API of `incidentWorker.ts`. Terminating the Worker cancels everything. */
export interface IncidentAnalyzer {
  /** @throws Error with a message for the user if the files exceed the size limit */
  read(files: readonly IncidentInputFile[], progress: ReadingProgress): Promise<Incident>;
  /** Analyses the same files again with these overrides, which replace earlier ones. */
  correct(corrections: Corrections): Promise<Incident>;
  /** Returns the unmodified lines around a location. */
  linesAround(place: LogLineLocation, beforeCount: number, afterCount: number): Promise<LogExcerpt>;
}

export interface LogExcerpt {
  /** The number of the first line. */
  readonly from: number;
  readonly lines: readonly string[];
}
