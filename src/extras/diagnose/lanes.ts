/**
 * Assigns each log to a server, and joins the logs of one server: rotated files, or the same lines from two sources.
 * Two servers with the same id stay separate. Pure.
 */

import { groupBy } from './causes/grouping.ts';
import { SpanIndex } from './causes/timeSearch.ts';
import type { LogFact } from './factStore.ts';
import type { LargeIds } from './largeIds.ts';
import type { LogEvent } from './logEvent.ts';
import { contradict, hasOnlyFailedStarts, mayBeTwins } from './logIdentity.ts';
import type { LogSource, Silence } from './logReader.ts';

/** One server's entries in one file, with the file's index in `Incident.files`. */
export interface LogPart {
  readonly file: number;
  readonly path: string;
  readonly source: LogSource;
  /** The id that the user assigned; null if none. */
  readonly chosenMyid: number | null;
}

/** The joined logs of one server, on its own clock. Each is one lane of the incident's timeline. */
export interface ServerLane {
  /** See `IncidentServer.server`. */
  readonly server: number;
  readonly myid: number | null;
  /** The real id, if `myid` only stands in for it. */
  readonly largeMyid?: bigint | undefined;
  readonly name: string;
  /** Sorted by time. */
  readonly parts: readonly LogPart[];
  /** Sorted by time. */
  readonly facts: readonly FactWithFile[];
  readonly silences: readonly SilenceWithFile[];
}

export interface FactWithFile extends LogFact {
  readonly file: number;
}

export interface SilenceWithFile extends Silence {
  readonly file: number;
}

export interface ServerLanes {
  readonly lanes: readonly ServerLane[];
  /** Maps the index of each duplicate file to the index of the original. */
  readonly repeated: ReadonlyMap<number, number>;
  /**
   * The files that were skipped as duplicates, but may really be another server's log. Maps each
   * file's index to the path of the file that it seems to duplicate.
   */
  readonly doubtful: ReadonlyMap<number, string>;
}

/** Maximum overlap between two logs of the same server. Rotated logs may share a few lines. */
const MAX_OVERLAP_MS = 2_000;
const STARTED_TOGETHER_MS = 60_000;
/**
 * Matches rotation suffixes, as in `zookeeper.log.3.gz`, `zookeeper.log.2026-12-22` and
 * `zookeeper-2026-12-22.log`.
 */
const ROTATION =
  /(?:[._-]\d{4}-?\d\d-?\d\d(?:[._T-]\d+)*|\.\d{1,3}|(?<=\.log)\.\d+|\.gz)(?=\.log$|\.gz$|$)/g;
/** Number of entries compared to detect a duplicate log. */
const COMPARED_COUNT = 200;
/** The fraction that must match. Different servers also log some identical entries at the same time. */
const SAME_FRACTION = 0.8;

/** A log is compared with at most this many others of the same id and time, so that thousands of files stay cheap. */
const MAX_NEIGHBOUR_COUNT = 32;

interface OpenLane {
  readonly parts: LogPart[];
  /** This server's latest log files. Only these can overlap in time with the next file. */
  recent: readonly LogPart[];
  /**
   * The election port distinguishes servers with the same id. A server's address may change, but
   * its port rarely does, and servers on one machine use different ports.
   */
  electionPort: string | null;
}

export function groupIntoLanes(parts: readonly LogPart[], largeIds: LargeIds): ServerLanes {
  const repeated = new Map<number, number>();
  const myids = new Map(groupBy(parts, stemOf).flatMap(assignMyids));
  const named = findLogsOfOutputs(parts);
  const copies = findCopies(
    parts.filter((each) => !named.has(each)),
    myids,
  );
  const outputs = new Map(
    [...named, ...copies].map(([part, log]) => [part, copies.get(log) ?? log]),
  );
  const failed = findFailedStarts(
    parts.filter((each) => !outputs.has(each)),
    myids,
    new Set(outputs.values()),
  );
  const groups = groupBy(
    parts.filter((each) => !outputs.has(each) && !failed.has(each)).sort(byTime),
    (part) => myids.get(part) ?? stemOf(part),
  ).map((own) => ({ myid: myids.get(own[0]) ?? null, lanes: splitByServer(own, repeated) }));
  const doubtful = findDoubtful(parts, copies, repeated);
  for (const { file } of groups.flatMap((group) => group.lanes.flat())) repeated.delete(file);
  addOutputs(
    new Map([
      ...outputs,
      ...[...failed].map(([part, log]) => [withOnlyWarnings(part), log] as const),
    ]),
    groups.flatMap((group) => group.lanes),
    repeated,
  );
  const sorted = groups.sort((one, other) => (one.myid ?? Infinity) - (other.myid ?? Infinity));
  let free = highestSid(parts, ({ type }) => type === 'vote');
  const highestMentioned = highestSid(parts, () => true);
  const lanes = sorted.flatMap(({ myid, lanes: own }) => {
    // A log without a server id gets an unused number. That number must be above every id that any
    // log mentions.
    if (myid === null) free = Math.max(free, highestMentioned);
    return own.map((each, at) =>
      laneOf(each, myid, myid !== null && at === 0 ? myid : ++free, own.length > 1, largeIds),
    );
  });
  return { lanes: lanes.sort((one, other) => one.server - other.server), repeated, doubtful };
}

/**
 * Finds the files that were treated as copies but may be another server's log. `repeated` must not
 * yet contain the console outputs that were matched by file name.
 */
function findDoubtful(
  parts: readonly LogPart[],
  copies: ReadonlyMap<LogPart, LogPart>,
  repeated: ReadonlyMap<number, number>,
): ReadonlyMap<number, string> {
  const byFile = new Map(parts.map((part) => [part.file, part]));
  return new Map(
    parts.flatMap((part) => {
      const original = copies.get(part) ?? byFile.get(repeated.get(part.file) ?? NaN);
      if (original === undefined || stemOf(part) === stemOf(original)) return [];
      return !isOutputBeside(part, original) && mayBeTwins(part.source.facts, original.source.facts)
        ? [[part.file, original.path] as const]
        : [];
    }),
  );
}

/**
 * Finds logs that have no server id and contain only failed starts. Each is assigned to the server
 * whose log has the matching name.
 *
 * For example, Kafka's script overwrites `zookeeper.out` at each start, so an earlier failed start
 * appears only in a rotated `server.log`. Sharing a folder is not enough: `zk2.log` next to
 * `zk1.log` is from another server, whose myid file may be missing.
 */
function findFailedStarts(
  parts: readonly LogPart[],
  myids: ReadonlyMap<LogPart, number | null>,
  originals: ReadonlySet<LogPart>,
): ReadonlyMap<LogPart, LogPart> {
  const pairs = groupBy(groupBy(parts, stemOf), ([first]) => pairKeyOf(first));
  return new Map(
    pairs.flatMap((logs) => {
      const failed = logs.filter(
        (files) =>
          myids.get(files[0]) === null &&
          !files.some((part) => originals.has(part)) &&
          hasOnlyFailedStarts(files.flatMap(({ source }) => source.facts)),
      );
      const [log, other] = logs.filter((files) => !failed.includes(files));
      if (log === undefined || other !== undefined) return [];
      return failed.flat().map((part) => [part, log[0]] as const);
    }),
  );
}

/**
 * Keeps only the warnings of a failed start. The attempt may have failed because the server was
 * already running, so its start and exit must not be attributed to that server.
 */
const withOnlyWarnings = (part: LogPart): LogPart => ({
  ...part,
  source: {
    ...part.source,
    facts: part.source.facts.filter(
      ({ warning, event }) => warning !== null && event.type !== 'stopped',
    ),
  },
});

/**
 * Splits logs with the same server id into one list per server. `parts` must be sorted by time.
 * Every duplicate file is recorded in `repeated`, even if it continues beyond the original and
 * those extra lines are used.
 */
function splitByServer(parts: readonly LogPart[], repeated: Map<number, number>): LogPart[][] {
  const lanes: OpenLane[] = [];
  let recent: readonly LogPart[] = [];
  for (const part of parts) {
    const same = recent.find((other) => isDuplicate(part, other));
    if (same !== undefined) {
      repeated.set(part.file, same.file);
      const lane = lanes.findLast((each) => each.recent.includes(same));
      const end = lane === undefined ? null : findNewEnd(part, lane.recent);
      if (lane !== undefined && end !== null) {
        lane.parts.push(end);
        lane.recent = withRecent(lane.recent, part);
        recent = withRecent(recent, part);
      }
      continue;
    }
    const port = electionPortOf(part);
    const fits = ({ electionPort, recent: others }: OpenLane): boolean =>
      (port ?? electionPort) === (electionPort ?? port) &&
      others.every((other) => canBeOneServer(part, other));
    const lane = lanes.slice(-MAX_NEIGHBOUR_COUNT).find(fits) ?? {
      parts: [],
      recent: [],
      electionPort: null,
    };
    if (lane.parts.length === 0) lanes.push(lane);
    lane.parts.push(part);
    lane.electionPort ??= port;
    lane.recent = withRecent(lane.recent, part);
    recent = withRecent(recent, part);
  }
  return lanes.map((lane) => lane.parts);
}

/**
 * Returns the part of `copy` that follows the end of the `known` logs, or null if there is none.
 */
function findNewEnd(copy: LogPart, known: readonly LogPart[]): LogPart | null {
  const firstMs = Math.max(...known.map(({ source }) => source.lastMs));
  const shared = new Set(
    known
      .flatMap(({ source }) => source.facts.filter(({ timeMs }) => timeMs === firstMs))
      .map(markOf),
  );
  const facts = copy.source.facts.filter(
    (fact) => fact.timeMs >= firstMs && !shared.has(markOf(fact)),
  );
  if (facts.length === 0 && copy.source.lastMs <= firstMs) return null;
  const silences = copy.source.silences.filter(({ toMs }) => toMs > firstMs);
  return { ...copy, source: { ...copy.source, firstMs, facts, silences } };
}

const withRecent = (earlier: readonly LogPart[], part: LogPart): readonly LogPart[] =>
  [...earlier, part]
    .filter(({ source }) => source.lastMs >= part.source.firstMs - STARTED_TOGETHER_MS)
    .slice(-MAX_NEIGHBOUR_COUNT);

function laneOf(
  parts: readonly LogPart[],
  myid: number | null,
  server: number,
  hasDuplicateId: boolean,
  largeIds: LargeIds,
): ServerLane {
  const [first] = parts;
  const where = first === undefined ? '' : first.source.from || first.path;
  const largeMyid = myid === null ? undefined : largeIds.get(myid);
  const number = myid === null ? 'Server' : `Server ${largeMyid ?? myid}`;
  return {
    server,
    myid,
    largeMyid,
    name: myid === null || hasDuplicateId ? `${number} (${where})` : number,
    parts,
    facts: parts
      .flatMap(({ file, source }) => source.facts.map((fact) => ({ ...fact, file })))
      .sort((one, other) => one.timeMs - other.timeMs),
    silences: parts.flatMap(({ file, source }) =>
      source.silences.map((silence) => ({ ...silence, file })),
    ),
  };
}

/**
 * Returns the server id of each file of one rotated log. A file without an id takes the id of
 * another file.
 */
function assignMyids(files: readonly LogPart[]): readonly (readonly [LogPart, number | null])[] {
  const [shared = null] = files.flatMap(
    ({ chosenMyid, source }) => chosenMyid ?? source.myid ?? [],
  );
  const lastStarts = new Map(
    files.toSorted(byTime).map(({ source }) => [source.myid, source.firstMs]),
  );
  return files.map((part) => {
    const { chosenMyid, source } = part;
    if (chosenMyid !== null || source.myid !== 0 || Number.isNaN(standaloneStartMs(part)))
      return [part, chosenMyid ?? source.myid ?? shared];
    // A standalone server without a myid logs its id as 0. If it was given an id afterwards, take
    // that id from a later file.
    const [later = 0, other] = [...lastStarts].flatMap(([myid, firstMs]) =>
      myid !== null && myid !== 0 && firstMs >= source.lastMs ? myid : [],
    );
    return [part, other === undefined ? later : 0];
  });
}

/**
 * Maps each console output to its log. zkServer.sh saves the output in the log's folder, either as
 * `zookeeper.out` or under the log's name.
 */
function findLogsOfOutputs(parts: readonly LogPart[]): ReadonlyMap<LogPart, LogPart> {
  const named = parts.flatMap((part) => {
    const [, folder, name, type] = /^(.*\/)?(zookeeper[^/]*)\.(out|log) $/.exec(stemOf(part)) ?? [];
    return name === undefined ? [] : { part, folder, name, type, myid: part.source.myid };
  });
  const outputs = new Map<LogPart, LogPart>();
  for (const files of groupBy(named, ({ folder }) => folder)) {
    const logs = groupBy(
      files.filter(({ type }) => type === 'log'),
      ({ name, myid }) => `${name} ${myid}`,
    ).map(([first]) => first);
    const byName = new Map(groupBy(logs, ({ name }) => name).map((own) => [own[0].name, own]));
    for (const { part, name, type, myid } of files) {
      if (type !== 'out' || part.chosenMyid !== null) continue;
      const [log, ...others] = (name === 'zookeeper' ? logs : (byName.get(name) ?? [])).filter(
        (each) => (myid ?? each.myid) === (each.myid ?? myid),
      );
      if (log !== undefined && others.every((each) => each.name === log.name))
        outputs.set(part, log.part);
    }
  }
  return outputs;
}

/**
 * Finds logs without a server id that duplicate another log, such as Kafka's `server.log` and
 * `zookeeper.out`. Maps their files to a file of the original.
 *
 * Identical lines are not enough, because members of an ensemble also log identical lines, for
 * example about a new session. So one of the two logs must be from a standalone server, or be
 * console output in the other log's folder.
 */
function findCopies(
  parts: readonly LogPart[],
  myids: ReadonlyMap<LogPart, number | null>,
): ReadonlyMap<LogPart, LogPart> {
  const logs = groupBy(parts, stemOf).map((files) => ({
    files,
    hasId: myids.get(files[0]) !== null,
    isStandalone: files.some((part) => !Number.isNaN(standaloneStartMs(part))),
  }));
  const copies = new Map<LogPart, LogPart>();
  if (logs.length === 1 || logs.every(({ hasId }) => hasId)) return copies;
  type Original = { readonly part: LogPart; readonly log: (typeof logs)[number] };
  const byMark = new Map<string, Original>();
  for (const log of logs.sort((one, other) => Number(other.hasId) - Number(one.hasId))) {
    const sharesLines = (part: LogPart): LogPart | undefined =>
      [...new Set(part.source.facts.flatMap((fact) => byMark.get(markOf(fact)) ?? []))]
        .slice(0, MAX_NEIGHBOUR_COUNT)
        .find(
          ({ part: other, log: { isStandalone } }) =>
            (isStandalone || log.isStandalone || isOutputBeside(part, other)) &&
            isDuplicate(part, other),
        )?.part;
    const [original] = log.hasId ? [] : log.files.flatMap((part) => sharesLines(part) ?? []);
    for (const part of log.files) {
      const own = { part, log };
      if (original !== undefined) copies.set(part, original);
      else for (const fact of part.source.facts) byMark.set(markOf(fact), own);
    }
  }
  return copies;
}

/** Adds to each lane what its console output has beyond the log, such as an uncaught error or an earlier period. */
function addOutputs(
  outputs: ReadonlyMap<LogPart, LogPart>,
  lanes: readonly LogPart[][],
  repeated: Map<number, number>,
): void {
  const byFile = new Map(lanes.flatMap((lane) => lane.map(({ file }) => [file, lane] as const)));
  const pairs = [...outputs].map(([output, { file }]) => ({
    output,
    file: repeated.get(file) ?? file,
  }));
  for (const own of groupBy(pairs, ({ file }) => byFile.get(file))) {
    const lane = byFile.get(own[0].file) ?? [];
    const known = new Set(lane.flatMap(({ source }) => source.facts.map(markOf)));
    const covered = new SpanIndex(
      lane.map(({ source }) => ({ fromMs: source.firstMs, toMs: source.lastMs })),
    );
    for (const { output, file } of own) {
      const facts = output.source.facts.filter((fact) => !known.has(markOf(fact)));
      for (const fact of facts) known.add(markOf(fact));
      // The console may have a higher log level than the log file, so ignore its silences in
      // periods that the log covers.
      const silences = output.source.silences.filter(
        ({ fromMs, toMs }) => !covered.overlaps(fromMs + 1, toMs - 1),
      );
      if (facts.length === 0) repeated.set(output.file, file);
      else lane.push({ ...output, source: { ...output.source, facts, silences } });
    }
    lane.sort(byTime);
  }
}

/** Returns a key shared by all rotated files of one log. */
const stemOf = ({ path, source }: LogPart): string =>
  `${path.toLowerCase().replaceAll(ROTATION, '')} ${source.from}`;

/** Returns a key shared by a log and its console output: `zk1.log` and `zk1.out`, or Kafka's two files. */
const pairKeyOf = (part: LogPart): string =>
  stemOf(part)
    .replace(/(?<=^|\/)zookeeper\.out /, 'server.log ')
    .replace('.out ', '.log ');

const folderOf = ({ path }: LogPart): string => path.replace(/[^/]*$/, '');

/** Whether one file is console output and the other is a log in the same folder. */
const isOutputBeside = (one: LogPart, other: LogPart): boolean =>
  stemOf(one).includes('.out ') !== stemOf(other).includes('.out ') &&
  folderOf(one) === folderOf(other);

/** Of two copies with the same start, the longer comes first. */
const byTime = (one: LogPart, other: LogPart): number =>
  one.source.firstMs - other.source.firstMs ||
  other.source.lastMs - one.source.lastMs ||
  one.file - other.file;

/** Whether the times of two logs allow that they come from the same server. */
function canBeOneServer(one: LogPart, other: LogPart): boolean {
  // Without dates, an overlap proves nothing. Logs from two different days would look as if they
  // were written at the same time.
  if (one.source.missingDate === 'date' || other.source.missingDate === 'date') return true;
  // The log of an idle standalone server is so short that the overlap cannot distinguish two
  // servers. Compare their start times too.
  const startedTogether =
    Math.abs(standaloneStartMs(one) - standaloneStartMs(other)) < STARTED_TOGETHER_MS;
  if (startedTogether && (stemOf(one) !== stemOf(other) || overlapMs(one, other) > 0)) return false;
  return overlapMs(one, other) <= MAX_OVERLAP_MS;
}

const standaloneStartMs = ({ source }: LogPart): number =>
  source.facts.find(({ event }) => event.type === 'started' && event.isStandalone === true)
    ?.timeMs ?? NaN;

function electionPortOf({ source }: LogPart): string | null {
  for (const { event } of source.facts) {
    if (event.type === 'listening') return event.address.slice(event.address.lastIndexOf(':'));
  }
  return null;
}

const overlapMs = ({ source: one }: LogPart, { source: other }: LogPart): number =>
  Math.min(one.lastMs, other.lastMs) - Math.max(one.firstMs, other.firstMs);

/** Whether two logs contain the same lines, such as a log file and the output of `docker logs`. */
function isDuplicate(one: LogPart, other: LogPart): boolean {
  if (overlapMs(one, other) < 0) return false;
  const known = new Set(other.source.facts.map(markOf));
  const compared = one.source.facts
    .filter(({ timeMs }) => timeMs >= other.source.firstMs && timeMs <= other.source.lastMs)
    .slice(0, COMPARED_COUNT);
  const sameCount = compared.filter((fact) => known.has(markOf(fact))).length;
  return (
    sameCount > SAME_FRACTION * compared.length && !contradict(one.source.facts, other.source.facts)
  );
}

const markOf = ({ timeMs, event }: LogFact): string =>
  `${timeMs} ${Object.values(event).map(String).join(' ')}`;

/** The highest server id in any log, for choosing an unused one. */
function highestSid(parts: readonly LogPart[], counts: (event: LogEvent) => boolean): number {
  let highest = 0;
  for (const { source, chosenMyid } of parts) {
    highest = Math.max(highest, source.myid ?? 0, chosenMyid ?? 0);
    for (const { event } of source.facts) {
      const named = 'peer' in event ? event.peer : 'learner' in event ? event.learner : null;
      if (counts(event)) highest = Math.max(highest, Number(named ?? 0));
    }
  }
  return highest;
}
