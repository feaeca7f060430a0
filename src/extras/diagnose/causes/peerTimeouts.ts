/**
 * Diagnoses timeouts between servers as a pause or a network partition. The timing distinguishes them: a partitioned
 * server notices at the same time as its peers, and a paused one only when it resumes. Pure.
 */

import type { Cause, Clue, Span } from '../incident.ts';
import type { ServerLane } from '../lanes.ts';
import { SLOW_DISK_REMEDY } from './disks.ts';
import { createLineClue, createGeneralClue, formatClueSeconds, formatLaneNames } from './clues.ts';
import { sampleEvenly, computeTimeSpan, groupBy } from './grouping.ts';
import {
  type AlignedSilence,
  type Occurrence,
  type OccurrenceOf,
  type MergedLog,
  isTimeout,
} from './mergedLog.ts';
import { between, firstBetween, SpanIndex } from './timeSearch.ts';

/** Both ends of a broken connection notice the loss within this time of each other. */
const NOTICE_MS = 2_500;
/** Timeouts closer together than this form one episode. */
const EPISODE_GAP_MS = 30_000;
/** A server handles its overdue work within this time after it resumes. */
const OVERDUE_MS = 2_000;
/** A single overdue entry may have another cause. */
const MIN_OVERDUE_COUNT = 3;

/** A reported pause is harmful if it lasts at least this fraction of `syncLimit`. */
const HARMFUL_FRACTION = 0.5;

/** Server `by` timed out waiting for server `about`. */
interface PeerTimeout {
  readonly occurrence: Occurrence;
  readonly by: ServerLane;
  readonly about: number;
  /** Whether the peer still answered pings but did not acknowledge transactions. */
  readonly isLate: boolean;
}

interface Verdict {
  readonly kind: 'pause' | 'cutLink' | 'unknown' | 'explained';
  readonly timeout: PeerTimeout;
  /**
   * The entry in which the other server noticed the loss. If that server was paused, `silence` is
   * set instead.
   */
  readonly noticed: Occurrence | null;
  readonly silence: AlignedSilence | null;
}

export function diagnosePeerTimeouts(log: MergedLog): readonly Cause[] {
  const indexes = new Map(log.lanes.map((lane) => [lane, indexLane(lane, log)]));
  const verdicts = findTimeouts(log).map((timeout) => classify(timeout, indexes, log));
  const paused = groupsOf(verdicts, 'pause').flatMap((group) => pauseCause(group, log) ?? []);
  const silent = [
    ...paused,
    ...ownPauses(log, paused),
    ...groupsOf(verdicts, 'unknown').flatMap((group) => unknownCauses(group, log)),
  ];
  const harmful = longPauses(log);
  const pauses = new Map(
    log.lanes.map((lane) => {
      const spans = harmful.flatMap((each) =>
        each.lane === lane ? { fromMs: each.atMs - each.event.tookMs, toMs: each.atMs } : [],
      );
      return [lane.server, new SpanIndex(spans)];
    }),
  );
  const isSeen = ({ servers, span }: Cause): boolean =>
    servers.some(
      (server) => pauses.get(server)?.overlaps(span.fromMs, span.toMs + log.syncLimitMs) === true,
    );
  return [
    ...reportedPauses(log, harmful).map((seen) => withSigns(seen, silent.filter(isSeen))),
    ...silent.filter((cause) => !isSeen(cause)),
    ...groupsOf(verdicts, 'cutLink').map((group) => cutCause(group, log)),
  ];
}

/**
 * Adds evidence to a pause that the server itself reported: the timeouts that other servers logged
 * about that server.
 */
function withSigns(seen: Cause, silent: readonly Cause[]): Cause {
  const signs = silent.filter(({ servers }) => seen.servers.some((each) => servers.includes(each)));
  return {
    ...seen,
    evidence: withoutRepeats([...seen.evidence, ...signs.flatMap(({ evidence }) => evidence)]),
  };
}

function findTimeouts(log: MergedLog): readonly PeerTimeout[] {
  const byLearners = log.of('leaderLost').flatMap((each): readonly PeerTimeout[] => {
    const about = isTimeout(each) ? log.peerOf(each) : null;
    return about === null || about === each.lane.myid
      ? []
      : [{ occurrence: each, by: each.lane, about, isLate: false }];
  });
  const byLeaders = log.of('learnerLost').flatMap((each): readonly PeerTimeout[] => {
    const about = isTimeout(each) ? log.learnerOf(each) : null;
    return about === null ? [] : [{ occurrence: each, by: each.lane, about, isLate: false }];
  });
  const late = log.of('learnerLate').flatMap((each): readonly PeerTimeout[] => {
    const about = log.lateLearnerOf(each);
    return about === null ? [] : [{ occurrence: each, by: each.lane, about, isLate: true }];
  });
  return [...byLearners, ...byLeaders, ...late].sort(
    (one, other) => one.occurrence.atMs - other.occurrence.atMs,
  );
}

/**
 * An index of one server's log. `classify` uses it to see what that server did when a peer timed
 * out waiting for it.
 */
interface LaneIndex {
  /** The entries about lost leaders and learners, by the peer's `myid`. */
  readonly losses: ReadonlyMap<number | null, readonly Occurrence[]>;
  readonly silences: SpanIndex<AlignedSilence>;
}

function indexLane(lane: ServerLane, log: MergedLog): LaneIndex {
  const lost = log
    .entriesOf(lane)
    .filter(({ event }) => event.type === 'leaderLost' || event.type === 'learnerLost');
  const byPeer = groupBy(lost, (each) => log.peerOf(each));
  return {
    losses: new Map(byPeer.map((group) => [log.peerOf(group[0]), group])),
    silences: new SpanIndex(log.silencesOf(lane)),
  };
}

function classify(
  timeout: PeerTimeout,
  indexes: ReadonlyMap<ServerLane, LaneIndex>,
  log: MergedLog,
): Verdict {
  const { atMs } = timeout.occurrence;
  const other = log.laneOf(timeout.about);
  const verdict = { timeout, noticed: null, silence: null };
  if (other === null) return { ...verdict, kind: 'unknown' };
  const index = indexes.get(other);
  const next = firstBetween(log.entriesOf(other), atMs + NOTICE_MS + 1);
  const losses = index?.losses.get(timeout.by.myid) ?? [];
  const noticed = firstBetween(losses, atMs - NOTICE_MS, atMs + NOTICE_MS) ?? null;
  // Both ends noticed the loss at the same time, which normally indicates a partition. But if the
  // learner was only slow to acknowledge, its prompt reaction shows that the network was working.
  if (noticed !== null)
    return { ...verdict, kind: timeout.isLate ? 'explained' : 'cutLink', noticed };
  const silence = index?.silences.covering(atMs - 1, atMs + NOTICE_MS + 1);
  // The other server was stopped or killed, or its log ends here. `diagnoseStoppedServers` reports it if it stays away.
  if (next === undefined || next.event.type === 'started') return { ...verdict, kind: 'explained' };
  return silence === undefined
    ? { ...verdict, kind: 'unknown' }
    : { ...verdict, kind: 'pause', silence };
}

/** Groups the verdicts of one kind by the server that timed out and by episode. */
function groupsOf(verdicts: readonly Verdict[], kind: Verdict['kind']): readonly Verdict[][] {
  const groups: Verdict[][] = [];
  // The groups that can still grow. Each records, for every unresponsive peer, the time of the
  // latest timeout.
  let open: { readonly verdicts: Verdict[]; readonly lastMs: Map<number | null, number> }[] = [];
  for (const verdict of verdicts) {
    if (verdict.kind !== kind) continue;
    const { about, by, occurrence } = verdict.timeout;
    const isRecent = (atMs = -Infinity): boolean => occurrence.atMs - atMs <= EPISODE_GAP_MS;
    open = open.filter(({ lastMs }) => isRecent(Math.max(...lastMs.values())));
    let group = open.find(
      ({ lastMs }) => isRecent(lastMs.get(about)) || isRecent(lastMs.get(by.myid)),
    );
    if (group === undefined) {
      group = { verdicts: [], lastMs: new Map() };
      open.push(group);
      groups.push(group.verdicts);
    }
    group.verdicts.push(verdict);
    group.lastMs.set(about, occurrence.atMs);
  }
  return groups;
}

const PAUSE_REMEDY =
  'Check the garbage collection log, swapping, CPU limits, and snapshots or migrations of the virtual machine.';
const MEMORY_REMEDY =
  'Raise the heap (-Xmx) within the machine’s memory, and check mntr for growing numbers of znodes and watches.';
const NETWORK_REMEDY =
  'Check the firewalls, switches and packet loss between these servers at that time.';
const LOOKS_ALIKE =
  'Garbage collection, a stopped process and a sleeping machine look alike in these logs.';

function pauseCause(group: readonly Verdict[], log: MergedLog): Cause | null {
  const [first] = group;
  const silence = first?.silence;
  if (first === undefined || silence === null || silence === undefined) return null;
  const { lane, toMs, place } = silence;
  const overdue = overdueAfter(silence, log);
  const timeouts = group.map(({ timeout }) => timeout);
  // An idle server logs nothing either, so the pause may have started long after its last line.
  const fromMs = Math.max(silence.fromMs, lastHeard(timeouts, log));
  // Only a closed connection proves a pause. A paused server finds its connections already closed
  // when it resumes, whereas a partitioned server logs timeouts.
  const isProven =
    overdue.some((each) => each.event.type !== 'sessionExpired' && !isTimeout(each)) &&
    log.areClocksAligned([lane, ...timeouts.map(({ by }) => by)]);
  return {
    kind: 'pause',
    certainty: isProven ? 'certain' : 'likely',
    basis: isProven ? 'loggedReason' : 'guess',
    title: `${lane.name} was paused for ${formatClueSeconds(toMs - fromMs)}.`,
    text: `The other servers timed out and continued without it. It noticed only when it resumed, and then handled all overdue work at once. ${LOOKS_ALIKE}`,
    remedy: PAUSE_REMEDY,
    servers: [lane.server],
    span: { fromMs, toMs },
    evidence: [
      ...sampleEvenly(timeouts).map(({ occurrence, by }) =>
        createLineClue(`${by.name} timed out waiting for it.`, occurrence),
      ),
      {
        text: `${lane.name} resumed. This is its first line after the pause.`,
        atMs: toMs,
        server: lane.server,
        place,
      },
      ...sampleEvenly(overdue).map((each) => createLineClue(overdueText(each, log), each)),
    ],
    against: [],
  };
}

/** Detects pauses from a server's own log alone, skipping those already in `known`. */
function ownPauses(log: MergedLog, known: readonly Cause[]): readonly Cause[] {
  const knownSpans = new Map(
    log.lanes.map((lane) => [
      lane,
      new SpanIndex(
        known.flatMap(({ servers, span }) => (servers.includes(lane.server) ? span : [])),
      ),
    ]),
  );
  return log.silences.flatMap((silence): readonly Cause[] => {
    const { lane, fromMs, toMs, place } = silence;
    const isKnown = knownSpans.get(lane)?.overlaps(fromMs, toMs) === true;
    const overdue = overdueAfter(silence, log);
    const flush = overdue.find(({ event }) => event.type === 'flushWasSlow');
    const isLong = toMs - fromMs >= log.syncLimitMs;
    if (isKnown || !isLong || flush === undefined || overdue.length < MIN_OVERDUE_COUNT) return [];
    return [
      {
        kind: 'pause',
        certainty: 'likely',
        basis: 'guess',
        title: `${lane.name} was paused for up to ${formatClueSeconds(toMs - fromMs)}.`,
        text: `Its log is silent for that time, and then it handles all overdue work at once. ${LOOKS_ALIKE}`,
        remedy: PAUSE_REMEDY,
        servers: [lane.server],
        span: { fromMs, toMs },
        evidence: [
          { text: 'Its first line after the silence.', atMs: toMs, server: lane.server, place },
          ...sampleEvenly(overdue).map((each) => createLineClue(overdueText(each, log), each)),
        ],
        against: [createGeneralClue('No other server’s log confirms it.')],
      },
    ];
  });
}

const overdueAfter = (
  { lane, fromMs, toMs }: AlignedSilence,
  log: MergedLog,
): readonly Occurrence[] =>
  between(log.entriesOf(lane), toMs - 100, toMs + OVERDUE_MS).filter((each) =>
    isOverdue(each, toMs - fromMs),
  );

/** Estimates when the peers last heard from the server: `syncLimit` before their first timeout. */
const lastHeard = (timeouts: readonly PeerTimeout[], log: MergedLog): number =>
  Math.min(...timeouts.map(({ occurrence }) => occurrence.atMs)) - log.syncLimitMs;

function isOverdue({ event }: Occurrence, silentMs: number): boolean {
  switch (event.type) {
    case 'sessionExpired':
    case 'learnerLost':
    case 'leaderLost':
      return true;
    case 'flushWasSlow':
      return event.tookMs > silentMs / 2;
    default:
      return false;
  }
}

function overdueText(occurrence: Occurrence, log: MergedLog): string {
  const { event } = occurrence;
  const peer = log.peerOf(occurrence);
  switch (event.type) {
    case 'sessionExpired':
      return 'It expired a session long after its timeout.';
    case 'flushWasSlow':
      return `One flush appears to take ${formatClueSeconds(event.tookMs)}, because it includes the pause.`;
    default:
      return peer === null
        ? 'It noticed a lost connection late.'
        : `It noticed late that it had lost server ${log.formatMyid(peer)}.`;
  }
}

/**
 * Whether the servers were running during the span. Servers that pause together, for example on one
 * host, also time out together, which looks like a partition.
 */
function wereRunning(
  lanes: readonly ServerLane[],
  { fromMs, toMs }: Span,
  log: MergedLog,
): boolean {
  const near = (entries: readonly Occurrence[]): readonly Occurrence[] =>
    between(entries, fromMs - log.syncLimitMs, toMs + NOTICE_MS);
  if (lanes.some((lane) => near(log.of('pauseSeen', lane)).length > 0)) return false;
  const loggedMeanwhile = lanes.some(
    (lane) =>
      firstBetween(
        log.entriesOf(lane),
        fromMs - log.syncLimitMs / 2 + 1,
        fromMs - NOTICE_MS / 2 - 1,
      ) !== undefined,
  );
  const hasUnaffectedWitness = log.lanes.some(
    (lane) =>
      !lanes.includes(lane) && log.endOf(lane) > toMs && !near(log.entriesOf(lane)).some(isTimeout),
  );
  return loggedMeanwhile || hasUnaffectedWitness;
}

const rejoinsAtOnce = (lane: ServerLane, lostMs: number, log: MergedLog): boolean =>
  (['upToDate', 'established'] as const).some(
    (type) => firstBetween(log.of(type, lane), lostMs, lostMs + NOTICE_MS) !== undefined,
  );

function cutCause(group: readonly Verdict[], log: MergedLog): Cause {
  const lanes = new Map<number, ServerLane>();
  const clues: Clue[] = [];
  let isOneWay = true;
  const timeouts: Occurrence[] = [];
  for (const { timeout, noticed } of group) {
    const { by, occurrence } = timeout;
    timeouts.push(occurrence);
    lanes.set(by.server, by);
    clues.push(
      createLineClue(
        `${by.name} hears nothing from server ${log.formatMyid(timeout.about)}.`,
        occurrence,
      ),
    );
    if (noticed === null) continue;
    lanes.set(noticed.lane.server, noticed.lane);
    if (isTimeout(noticed)) isOneWay = false;
    clues.push(
      createLineClue(
        `${noticed.lane.name} loses ${formatLaneNames([by])} at the same time.`,
        noticed,
      ),
    );
  }
  const names = [...lanes.values()].map(({ name }) => name.replace('Server', 'server'));
  const ends = [...lanes.values()];
  const span = computeTimeSpan(timeouts);
  const isProven = !isOneWay && log.areClocksAligned(ends) && wereRunning(ends, span, log);
  // Servers that resume from a shared pause reconnect immediately, whereas a partition rarely ends
  // just when it is noticed.
  const mayBePause = ends.every((lane) => rejoinsAtOnce(lane, span.fromMs, log));
  return {
    kind: 'cutLink',
    certainty: mayBePause ? 'possible' : isProven ? 'certain' : 'likely',
    basis: isProven && !mayBePause ? 'loggedReason' : 'guess',
    title: `The network between ${names.join(' and ')} was cut${isOneWay ? ', perhaps in one direction only' : ''}.`,
    text: 'Both ends lost the connection at the same time. A server that was paused would have noticed later.',
    remedy: NETWORK_REMEDY,
    servers: [...lanes.keys()],
    span,
    evidence: withoutRepeats(clues),
    against: mayBePause
      ? [
          createGeneralClue(
            'They served again at once, so they may all have been paused together, as on a sleeping machine.',
          ),
        ]
      : [],
  };
}

function withoutRepeats(clues: readonly Clue[]): readonly Clue[] {
  const known = new Set<string>();
  return clues.filter(({ place }) => {
    if (place === null) return true;
    const key = `${place.file} ${place.line}`;
    if (known.has(key)) return false;
    known.add(key);
    return true;
  });
}

/**
 * Lists the possible causes of a timeout. Without the other server's log, a pause and a partition
 * look the same.
 */
function unknownCauses(group: readonly Verdict[], log: MergedLog): readonly Cause[] {
  const [first] = group;
  if (first === undefined) return [];
  const { about, by } = first.timeout;
  const occurrences = group.map(({ timeout }) => timeout.occurrence);
  const shared = {
    certainty: 'possible',
    basis: 'guess',
    servers: [...new Set([log.laneOf(about), by])].flatMap((lane) => lane?.server ?? []),
    span: computeTimeSpan(occurrences),
    evidence: sampleEvenly(occurrences).map((each) =>
      createLineClue(`${each.lane.name} hears nothing from server ${log.formatMyid(about)}.`, each),
    ),
    against: [
      createGeneralClue(
        `The log of server ${log.formatMyid(about)} does not show what it was doing.`,
      ),
    ],
  } as const;
  const isLate = group.some(({ timeout }) => timeout.isLate);
  return [
    ...(isLate
      ? [
          {
            ...shared,
            kind: 'slowDisk',
            title: `The disk of server ${log.formatMyid(about)} was slow.`,
            text: 'It did not acknowledge transactions in time. Its own log would show each slow flush.',
            remedy: SLOW_DISK_REMEDY,
          } as const,
        ]
      : []),
    {
      ...shared,
      kind: 'pause',
      title: `Server ${log.formatMyid(about)} or its machine was paused.`,
      text: `Its own log would show a silence, and then everything overdue at once. ${LOOKS_ALIKE}`,
      remedy: PAUSE_REMEDY,
    },
    {
      ...shared,
      kind: 'cutLink',
      title: `The network to server ${log.formatMyid(about)} was cut.`,
      text: 'Its own log would show that it lost the others at the same time.',
      remedy: NETWORK_REMEDY,
    },
  ];
}

/** Pauses long enough for peers or clients to time out. */
function longPauses(log: MergedLog): readonly OccurrenceOf<'pauseSeen'>[] {
  const sessionMs = Math.min(
    ...log.of('sessionOpened').map(({ event }) => event.timeoutMs ?? Infinity),
  );
  const harmfulMs = Math.min(HARMFUL_FRACTION * log.syncLimitMs, sessionMs);
  return log.of('pauseSeen').filter(({ event }) => event.tookMs >= harmfulMs);
}

/** Pauses that the JVM or ZooKeeper reports, and out-of-memory errors. */
function reportedPauses(
  log: MergedLog,
  harmful: readonly OccurrenceOf<'pauseSeen'>[],
): readonly Cause[] {
  return log.lanes.flatMap((lane): readonly Cause[] => {
    const pauses = harmful.filter((each) => each.lane === lane);
    const memory = log.of('outOfMemory', lane);
    const [first] = [...pauses, ...memory];
    if (first === undefined) return [];
    const longestMs = Math.max(0, ...pauses.map(({ event }) => event.tookMs));
    const isCollector = pauses.some(({ event }) => event.isCollector);
    return [
      {
        kind: 'pause',
        certainty: 'certain',
        basis: 'loggedReason',
        title:
          memory.length > 0
            ? `${lane.name} ran out of memory.`
            : `${lane.name} was paused for ${formatClueSeconds(longestMs)}${isCollector ? ' to collect garbage' : ''}.`,
        text: 'A server in this state answers nobody, so its peers and clients time out.',
        remedy: memory.length > 0 || isCollector ? MEMORY_REMEDY : PAUSE_REMEDY,
        servers: [lane.server],
        // A pause is logged when it ends, so extend the span back to its start.
        span: computeTimeSpan([
          ...pauses,
          ...pauses.map(({ atMs, event }) => ({ atMs: atMs - event.tookMs })),
          ...memory,
        ]),
        evidence: [
          ...sampleEvenly(pauses).map((each) =>
            createLineClue(
              `It was paused for ${formatClueSeconds(each.event.tookMs)}${each.event.isCollector ? ', to collect garbage' : ''}.`,
              each,
            ),
          ),
          ...sampleEvenly(memory).map((each) => createLineClue('It ran out of memory.', each)),
        ],
        against: [],
      },
    ];
  });
}
