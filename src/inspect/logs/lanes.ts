/**
 * Assigns each log to a server, and joins the logs of one server: rotated files, or the same lines from two sources.
 * Two servers with the same id stay separate. Pure.
 */

import type { LogFact } from './factStore.ts';
import type { LargeIds } from './largeIds.ts';
import type { LogEvent } from './logEvent.ts';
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
}

/** Maximum overlap between two logs of the same server. Rotated logs may share a few lines. */
const MAX_OVERLAP_MS = 2_000;
const STARTED_TOGETHER_MS = 60_000;
/**
 * Matches rotation suffixes, as in `zookeeper.log.3.gz`, `zookeeper.log.2026-12-22` and
 * `zookeeper-2026-12-22.log`.
 */
const ROTATION = /(?:[._-]\d{4}-?\d\d-?\d\d(?:[._T-]\d+)*|\.\d{1,3}|\.gz)(?=\.log$|\.gz$|$)/g;
/** Number of entries compared to detect a duplicate log. */
const COMPARED_COUNT = 200;
/** The fraction that must match. Different servers also log some identical entries at the same time. */
const SAME_FRACTION = 0.8;

export function groupIntoLanes(parts: readonly LogPart[], largeIds: LargeIds): ServerLanes {
  const repeated = new Map<number, number>();
  const groups = new Map<string, { myid: number | null; lanes: LogPart[][] }>();
  const outputs = new Map(
    parts.flatMap((part) => {
      const log = findLogOfOutput(part, parts);
      return log === undefined ? [] : [[part, log] as const];
    }),
  );
  for (const part of parts.filter((each) => !outputs.has(each)).sort(byTime)) {
    const myid = myidOf(part, parts);
    const key = myid === null ? `of ${stemOf(part)}` : `${myid}`;
    const group = groups.get(key) ?? { myid, lanes: [] };
    groups.set(key, group);
    const same = group.lanes.flat().find((other) => isDuplicate(part, other));
    if (same !== undefined) {
      repeated.set(part.file, same.file);
      continue;
    }
    const lane = group.lanes.find((others) => others.every((other) => canBeOneServer(part, other)));
    if (lane === undefined) group.lanes.push([part]);
    else lane.push(part);
  }
  const all = [...groups.values()].flatMap((group) => group.lanes);
  for (const [output, log] of outputs) {
    const file = repeated.get(log.file) ?? log.file;
    const lane = all.find((others) => others.some((other) => other.file === file));
    const news = withoutKnownFacts(output, lane ?? []);
    if (news.source.facts.length === 0) repeated.set(output.file, file);
    else lane?.push(news);
    lane?.sort(byTime);
  }
  const named = [...groups.values()].sort(
    (one, other) => (one.myid ?? Infinity) - (other.myid ?? Infinity),
  );
  let free = highestSid(parts, ({ type }) => type === 'vote');
  const lanes = named.flatMap(({ myid, lanes: own }) => {
    // Do not give a log without an id the number of a server that any log mentions.
    if (myid === null)
      free = Math.max(
        free,
        highestSid(parts, () => true),
      );
    return own.map((each, at) =>
      laneOf(each, myid, myid !== null && at === 0 ? myid : ++free, own.length > 1, largeIds),
    );
  });
  return { lanes: lanes.sort((one, other) => one.server - other.server), repeated };
}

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
 * Returns the log's server id. A rotated file without one takes the id of another file of the same
 * log.
 */
function myidOf(part: LogPart, all: readonly LogPart[]): number | null {
  if (part.chosenMyid !== null) return part.chosenMyid;
  if (part.source.myid === 0 && !Number.isNaN(standaloneStartMs(part)))
    return findLaterMyid(part, all) ?? 0;
  if (part.source.myid !== null) return part.source.myid;
  const stem = stemOf(part);
  const piece = all.find(
    (other) => stemOf(other) === stem && (other.chosenMyid ?? other.source.myid) !== null,
  );
  return piece?.chosenMyid ?? piece?.source.myid ?? null;
}

/** A standalone server without a myid calls itself 0. A later file of its log may have the id that it was given. */
function findLaterMyid(part: LogPart, all: readonly LogPart[]): number | undefined {
  const later = all.filter(
    (other) => stemOf(other) === stemOf(part) && other.source.firstMs >= part.source.lastMs,
  );
  const myids = new Set(
    later.flatMap(({ source: { myid } }) => (myid === null || myid === 0 ? [] : myid)),
  );
  return myids.size === 1 ? [...myids][0] : undefined;
}

/** zkServer.sh saves the console output as `zookeeper.out`, or under the name of the log, in the log's folder. */
function findLogOfOutput(output: LogPart, all: readonly LogPart[]): LogPart | undefined {
  const [, folder, name] = /^(.*\/)?(zookeeper[^/]*)\.out $/.exec(stemOf(output)) ?? [];
  if (name === undefined || output.chosenMyid !== null) return undefined;
  const logs = all.filter((other) => {
    const [, otherFolder, otherName] = /^(.*\/)?(zookeeper[^/]*)\.log $/.exec(stemOf(other)) ?? [];
    const isNamed = otherName !== undefined && (name === 'zookeeper' || name === otherName);
    const [myid, otherMyid] = [output.source.myid, other.source.myid];
    return isNamed && otherFolder === folder && (myid ?? otherMyid) === (otherMyid ?? myid);
  });
  return new Set(logs.map(stemOf)).size === 1 ? logs[0] : undefined;
}

/** What the console output adds to the log, such as an uncaught error or an earlier period. */
function withoutKnownFacts(output: LogPart, logs: readonly LogPart[]): LogPart {
  const known = new Set(logs.flatMap(({ source }) => source.facts.map(markOf)));
  const { facts, silences } = output.source;
  const isUncovered = ({ fromMs, toMs }: Silence): boolean =>
    logs.every(({ source }) => toMs <= source.firstMs || fromMs >= source.lastMs);
  const source = {
    ...output.source,
    facts: facts.filter((fact) => !known.has(markOf(fact))),
    // The console may have a higher threshold than the log.
    silences: silences.filter(isUncovered),
  };
  return { ...output, source };
}

/** Returns a key shared by all rotated files of one log. */
const stemOf = ({ path, source }: LogPart): string =>
  `${path.toLowerCase().replaceAll(ROTATION, '')} ${source.from}`;

const byTime = (one: LogPart, other: LogPart): number =>
  one.source.firstMs - other.source.firstMs || one.file - other.file;

/**
 * Whether two logs can come from the same server. Election ports are compared rather than
 * addresses: a server's address may change but its port rarely does, and servers on one machine use
 * different ports.
 */
function canBeOneServer(one: LogPart, other: LogPart): boolean {
  const [port, otherPort] = [electionPortOf(one), electionPortOf(other)];
  if (port !== null && otherPort !== null && port !== otherPort) return false;
  // Without dates, the logs of two days look as if they were written at the same time.
  if (one.source.missingDate === 'date' || other.source.missingDate === 'date') return true;
  // The log of an idle standalone server is too short for the overlap to tell.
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
  return sameCount > SAME_FRACTION * compared.length;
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
