/** The entries of all servers on one clock, with the look-ups that the diagnoses share. Pure. */

import type { LogLineLocation, ServerClock, Span } from '../incident.ts';
import type { ServerLane, FactWithFile, SilenceWithFile } from '../lanes.ts';
import type { LargeIds } from '../largeIds.ts';
import type { EndedSession } from '../endedSessions.ts';
import type { OwnedSupportFile } from '../supportFiles.ts';
import type { LogEvent, LogEventType } from '../logEvent.ts';
import { hasOnlyFailedStarts } from '../logIdentity.ts';
import { groupBy } from './grouping.ts';
import { type MemberHistory, membershipAt, readMemberHistory } from './memberHistory.ts';
import { findStrayRefusals } from './scanners.ts';
import { between, firstBetween, findLastAtOrBefore } from './timeSearch.ts';

/** A log entry with its server and its time on the common clock. */
export interface Occurrence<Each extends LogEvent = LogEvent> {
  readonly atMs: number;
  readonly lane: ServerLane;
  readonly fact: FactWithFile;
  readonly event: Each;
}

export type OccurrenceOf<Type extends LogEventType> = Occurrence<Extract<LogEvent, { type: Type }>>;

export interface AlignedSilence extends Span {
  readonly lane: ServerLane;
  readonly place: LogLineLocation;
}

/** The values in ZooKeeper's sample configuration. */
const DEFAULT_TICK_MS = 2_000;
const DEFAULT_SYNC_LIMIT_TICKS = 5;
/** Longest time that closing a connection takes. */
const CLOSING_MS = 500;
const LEARNER_THREAD = 'LearnerHandler-';
const LEADER_ONLY_EVENTS: ReadonlySet<LogEventType> = new Set([
  'learnerCame',
  'learnerLate',
  'learnerLost',
  'leadershipEnded',
  'sessionExpired',
]);

export class MergedLog {
  readonly lanes: readonly ServerLane[];
  /** Each server's joined logs, except for servers whose every start failed. */
  readonly startedLanes: readonly ServerLane[];
  readonly supportFiles: readonly OwnedSupportFile[];
  /** The ended sessions found in the transaction logs; empty if there are no such logs. */
  readonly ended: readonly EndedSession[];
  /** Null if the members never change. */
  readonly members: MemberHistory | null;
  readonly tickMs: number;
  /** How long a server waits for another one before it gives up. */
  readonly syncLimitMs: number;
  /** The recognized entries, in order of time. */
  readonly all: readonly Occurrence[];
  readonly silences: readonly AlignedSilence[];
  /** The time of the last line in any log. */
  readonly endMs: number;
  readonly #largeIds: LargeIds;
  readonly #voterCount: number;
  readonly #clocks: ReadonlyMap<number, ServerClock>;
  readonly #byLane: ReadonlyMap<ServerLane, readonly Occurrence[]>;
  readonly #lanesByMyid: ReadonlyMap<number | null, readonly ServerLane[]>;
  readonly #silencesByLane: ReadonlyMap<ServerLane, readonly AlignedSilence[]>;
  /** Entries that only a leader logs. */
  readonly #byLeaders: readonly Occurrence[];
  readonly #ends = new Map<ServerLane, number>();
  /** Entries indexed both by type and by type and server. */
  readonly #byType = new Map<string, Occurrence[]>();
  readonly #leadingStarts: readonly Occurrence[];
  /** Caches the results of `learnerOf` by server and time. */
  readonly #closedLearners = new Map<string, number | null>();
  /** Each server's leaders over time, inferred from the votes it received. */
  readonly #leaders = new Map<ServerLane, { readonly atMs: number; readonly leader: number }[]>();
  /**
   * The leader that each `leaderLost` entry refers to. Determined by line order, because the next
   * election can end at the same timestamp.
   */
  readonly #lostLeaders = new Map<FactWithFile, number | undefined>();
  /** Each learner's id, by the name of its handler thread. */
  readonly #learners = new Map<string, number>();
  #strayRefusals: ReadonlySet<Occurrence> | undefined;

  constructor(
    lanes: readonly ServerLane[],
    clocks: ReadonlyMap<number, ServerClock>,
    supportFiles: readonly OwnedSupportFile[],
    voterCount: number | null,
    ended: readonly EndedSession[],
    largeIds: LargeIds,
  ) {
    const offsetOf = ({ server }: ServerLane): number => clocks.get(server)?.offsetMs ?? 0;
    this.lanes = lanes;
    this.startedLanes = lanes.filter(({ facts }) => !hasOnlyFailedStarts(facts));
    this.supportFiles = supportFiles;
    this.ended = ended;
    this.#largeIds = largeIds;
    this.#voterCount = voterCount ?? lanes.length;
    this.#clocks = clocks;
    const entries = lanes
      .flatMap((lane) =>
        lane.facts.map((fact): Occurrence => ({
          atMs: fact.timeMs + offsetOf(lane),
          lane,
          fact,
          event: fact.event,
        })),
      )
      .sort((one, other) => one.atMs - other.atMs);
    this.all = entries.filter(({ event }) => event.type !== 'unrecognized');
    this.members = readMemberHistory(this.all, supportFiles);
    this.#byLeaders = this.all.filter(({ event }) => LEADER_ONLY_EVENTS.has(event.type));
    this.#byLane = new Map(groupBy(this.all, ({ lane }) => lane).map((own) => [own[0].lane, own]));
    this.silences = lanes.flatMap((lane) =>
      // Remove duplicate silences. They occur if a file contains the same lines twice.
      groupBy(lane.silences, ({ fromMs, toMs }) => `${fromMs} ${toMs}`).map(([silence]) => ({
        lane,
        fromMs: silence.fromMs + offsetOf(lane),
        toMs: silence.toMs + offsetOf(lane),
        place: toLineLocation(silence),
      })),
    );
    this.#lanesByMyid = new Map(
      groupBy(lanes, ({ myid }) => myid).map((own) => [own[0].myid, own]),
    );
    this.#silencesByLane = new Map(
      groupBy(this.silences, ({ lane }) => lane).map((own) => [own[0].lane, own]),
    );
    for (const lane of lanes) {
      const lastMs = Math.max(...lane.parts.map(({ source }) => source.lastMs));
      this.#ends.set(lane, lastMs + offsetOf(lane));
    }
    this.endMs = Math.max(...this.#ends.values());
    for (const each of entries) {
      for (const key of [each.event.type, `${each.event.type} ${each.lane.server}`]) {
        const same = this.#byType.get(key);
        if (same === undefined) this.#byType.set(key, [each]);
        else same.push(each);
      }
    }
    this.#leadingStarts = this.of('state').filter(({ event }) => event.state === 'LEADING');
    for (const { lane, fact, event } of [...this.of('learnerClosed'), ...this.of('learnerCame')]) {
      const { thread } = fact;
      if (thread.startsWith(LEARNER_THREAD))
        this.#learners.set(`${lane.server} ${thread}`, Number(event.learner));
    }
    for (const lane of lanes) this.#leaders.set(lane, this.#leadersOf(lane));
    const setting = (name: string): number | undefined =>
      this.of('setting').find(({ event }) => event.name === name)?.event.value;
    const configs = supportFiles.flatMap(({ parsed }) =>
      parsed.kind === 'configuration' ? parsed : [],
    );
    const configured = (name: 'tickTimeMs' | 'syncLimit'): number | undefined =>
      configs.flatMap((config) => config[name] ?? [])[0];
    // Prefer the logged values, since the configuration file may have been edited later.
    this.tickMs = setting('tickTime') ?? configured('tickTimeMs') ?? DEFAULT_TICK_MS;
    this.syncLimitMs =
      this.tickMs * (setting('syncLimit') ?? configured('syncLimit') ?? DEFAULT_SYNC_LIMIT_TICKS);
  }

  /** The entries of one type in order of time, from all servers or from one. */
  of<Type extends LogEventType>(type: Type, lane?: ServerLane): readonly OccurrenceOf<Type>[] {
    const entries = this.#byType.get(lane === undefined ? type : `${type} ${lane.server}`);
    // The map is keyed by event type, so the cast is safe.
    return (entries ?? []) as unknown as readonly OccurrenceOf<Type>[];
  }

  voterCountAt(atMs: number): number {
    return this.members === null ? this.#voterCount : membershipAt(this.members, atMs).voterCount;
  }

  /** Whether the logs show that the server had no vote at that time. */
  lacksVote(myid: number | null, atMs: number): boolean {
    return (
      myid !== null && this.members !== null && !membershipAt(this.members, atMs).isVoter(myid)
    );
  }

  /** Whether the logs show that the server was neither a voter nor an observer at that time. */
  isOutsider(myid: number | null, atMs: number): boolean {
    if (myid === null || this.members === null) return false;
    const membership = membershipAt(this.members, atMs);
    return !membership.isVoter(myid) && membership.observers?.includes(myid) !== true;
  }

  silencesOf(lane: ServerLane): readonly AlignedSilence[] {
    return this.#silencesByLane.get(lane) ?? [];
  }

  /** The recognized entries of one server, in order of time. */
  entriesOf(lane: ServerLane): readonly Occurrence[] {
    return this.#byLane.get(lane) ?? [];
  }

  /**
   * Returns the `myid` of the peer of a lost or failed connection. Returns null if the peer is
   * unknown or the entry is of another type.
   */
  peerOf(each: Occurrence): number | null {
    const { event, lane, atMs } = each;
    if (event.type === 'notReached' || event.type === 'linkBroken') return Number(event.peer);
    if (event.type === 'leaderLost')
      return this.#lostLeaders.get(each.fact) ?? this.leaderOf(lane, atMs);
    return event.type === 'learnerLost' ? this.learnerOf(each) : null;
  }

  /**
   * Returns the learner that a leader's entry refers to, identified by the thread name or the next
   * line. Returns null if unknown.
   */
  learnerOf(each: Occurrence): number | null {
    const { thread } = each.fact;
    if (thread.startsWith(LEARNER_THREAD))
      return this.#learners.get(`${each.lane.server} ${thread}`) ?? null;
    const key = `${each.lane.server} ${each.atMs}`;
    if (!this.#closedLearners.has(key)) {
      const closed = between(
        this.of('learnerClosed', each.lane),
        each.atMs,
        each.atMs + CLOSING_MS,
      );
      const [only, other] = new Set(closed.map(({ event }) => event.learner));
      this.#closedLearners.set(
        key,
        only === undefined || other !== undefined ? null : Number(only),
      );
    }
    return this.#closedLearners.get(key) ?? null;
  }

  /** Whether the entry is a refusal that a scanner or health check could equally have caused. */
  isStrayRefusal(each: Occurrence): boolean {
    this.#strayRefusals ??= findStrayRefusals(this);
    return this.#strayRefusals.has(each);
  }

  /** Returns the learner that timed out, which is named in the leader's next line. */
  lateLearnerOf({ lane, atMs }: OccurrenceOf<'learnerLate'>): number | null {
    const closed = firstBetween(this.of('learnerClosed', lane), atMs, atMs + CLOSING_MS);
    if (closed !== undefined) return Number(closed.event.learner);
    const lost = firstBetween(this.of('learnerLost', lane), atMs, atMs + CLOSING_MS);
    return lost === undefined ? null : this.learnerOf(lost);
  }

  /** The `myid` of this server's leader at that time; null if unknown. */
  leaderOf(lane: ServerLane, atMs: number): number | null {
    const own = findLastAtOrBefore(this.#leaders.get(lane) ?? [], atMs);
    const last = findLastAtOrBefore(this.of('established'), atMs);
    return own?.leader ?? last?.lane.myid ?? this.#laterKnownLeader(atMs) ?? this.#savedLeader();
  }

  /**
   * Infers the leader from the next entry that only a leader logs, for excerpts that omit the
   * election.
   */
  #laterKnownLeader(atMs: number): number | null {
    const next = firstBetween(this.#byLeaders, atMs + 1);
    if (next === undefined) return null;
    const hasJustBegun = between(this.#leadingStarts, atMs + 1, next.atMs).some(
      ({ lane }) => lane === next.lane,
    );
    return hasJustBegun ? null : next.lane.myid;
  }

  /** The leader according to a saved status. A status has no timestamp, so this is the last resort. */
  #savedLeader(): number | null {
    const status = this.supportFiles.find(
      ({ parsed }) => parsed.kind === 'status' && parsed.isLeader,
    );
    return this.lanes.find(({ server }) => server === status?.owner.server)?.myid ?? null;
  }

  #leadersOf(lane: ServerLane): { readonly atMs: number; readonly leader: number }[] {
    const leaders: { readonly atMs: number; readonly leader: number }[] = [];
    let votes = new Map<bigint, bigint>();
    for (const { event, atMs, fact } of this.entriesOf(lane)) {
      if (event.type === 'electionStarted') votes = new Map();
      else if (event.type === 'vote') votes.set(event.peer, event.vote.leader);
      else if (event.type === 'leaderSuggested') votes = new Map([[event.leader, event.leader]]);
      else if (event.type === 'state' && event.state !== 'LOOKING') {
        const leader =
          event.state === 'LEADING'
            ? lane.myid
            : (event.leader ?? mostFrequent([...votes.values()]));
        if (leader !== null) leaders.push({ atMs, leader: Number(leader) });
      } else if (event.type === 'leaderLost') {
        this.#lostLeaders.set(fact, leaders.at(-1)?.leader);
        // Reset the votes here too, because an observer's next election may have no
        // `electionStarted` entry.
        votes = new Map();
      }
    }
    return leaders;
  }

  /** The time of the server's last log line. */
  endOf(lane: ServerLane): number {
    return this.#ends.get(lane) ?? -Infinity;
  }

  /** The largest possible error between the clocks of two servers. */
  uncertaintyBetween(one: ServerLane, other: ServerLane): number {
    const uncertaintyOf = ({ server }: ServerLane): number =>
      this.#clocks.get(server)?.uncertaintyMs ?? 0;
    return uncertaintyOf(one) + uncertaintyOf(other);
  }

  /** Whether the clocks of these servers were compared, and not just assumed to agree. */
  areClocksAligned(lanes: readonly ServerLane[]): boolean {
    return lanes.every(
      ({ server }) => (this.#clocks.get(server)?.source ?? 'assumed') !== 'assumed',
    );
  }

  /** Whether another server has the same id, which makes lines that name the id ambiguous. */
  hasDuplicateId({ myid }: ServerLane): boolean {
    return (this.#lanesByMyid.get(myid)?.length ?? 0) > 1;
  }

  /**
   * Formats the server's real id. For a very large id, that differs from the small stand-in that
   * the analysis uses.
   */
  formatMyid(myid: number | bigint): string {
    return String(this.#largeIds.get(Number(myid)) ?? myid);
  }

  laneOf(myid: number): ServerLane | null {
    return this.#lanesByMyid.get(myid)?.[0] ?? null;
  }
}

/** Returns a server's silences sorted by end time, with `atMs` set to the end for binary search. */
export const listSilencesByEnd = (
  lane: ServerLane,
  log: MergedLog,
): readonly (Span & { readonly atMs: number })[] =>
  log
    .silencesOf(lane)
    .map(({ fromMs, toMs }) => ({ fromMs, toMs, atMs: toMs }))
    .sort((one, other) => one.atMs - other.atMs);

function mostFrequent(votes: readonly bigint[]): bigint | null {
  const countOf = (wanted: bigint): number => votes.filter((each) => each === wanted).length;
  return [...votes].sort((one, other) => countOf(other) - countOf(one))[0] ?? null;
}

export const toLineLocation = ({
  file,
  line,
  text,
}: FactWithFile | SilenceWithFile): LogLineLocation => ({
  file,
  line,
  text,
});

/** Whether the connection timed out, as opposed to being closed. */
export const isTimeout = ({ event }: Occurrence): boolean =>
  'reason' in event && /timed out/i.test(event.reason);
