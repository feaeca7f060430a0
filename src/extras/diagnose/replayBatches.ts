/**
 * Converts log entries into replay events on the common clock. Details that the logs lack are
 * omitted. Pure.
 */

import { Membership } from '../../events/recording/index.ts';
import { type MemberHistory, membershipAt } from './causes/memberHistory.ts';
import { toLineLocation } from './causes/mergedLog.ts';
import type { ConfigView, LogImportance, ProbeEvent, VoteView } from '../../core/ports/probe.ts';
import {
  type Epoch,
  epochOf,
  sid,
  sidOfSession,
  sessionIdToString,
  type Sid,
  type Zxid,
  zxidToString,
} from '../../core/wire/ids.ts';
import type { LogLineLocation, LoggedBatch, LoggedRecord, ServerClock } from './incident.ts';
import type { ServerLane, FactWithFile } from './lanes.ts';
import type { SyncKind, LogEvent } from './logEvent.ts';

/** An entry of one server, at its time on the common clock. */
interface Moment {
  readonly atMs: number;
  readonly replay: ServerReplay;
  readonly fact: FactWithFile;
}

const SYNC_DESCRIPTIONS: Readonly<Record<SyncKind, string>> = {
  DIFF: 'the missing transactions (DIFF)',
  TRUNC: 'an instruction to drop the transactions that the leader lacks (TRUNC)',
  SNAP: 'a full snapshot (SNAP)',
};
/** ZooKeeper's reason for stepping down when too few followers answer. */
const LOST_QUORUM = /^Not sufficient followers synced/;
/** A snapshot that takes this long delays the server noticeably. */
const SLOW_SNAPSHOT_MS = 1_000;

const LEARNS_MEMBERS: ReadonlySet<LogEvent['type']> = new Set([
  'reconfigured',
  'upToDate',
  'established',
]);

const toConfigView = ({ version, voters, observers }: Membership): ConfigView => ({
  version,
  voters: voters.map((each) => sid(each)),
  observers: (observers ?? []).map((each) => sid(each)),
  text: '',
});

/** Returns one batch of replay events for each server. */
export function buildReplayBatches(
  lanes: readonly ServerLane[],
  clocks: ReadonlyMap<number, ServerClock>,
  members: MemberHistory | null,
): readonly LoggedBatch[] {
  const ensemble = new Ensemble(lanes, members);
  const replays = lanes.map((lane) => new ServerReplay(lane, ensemble));
  const moments = replays
    .flatMap((replay) => {
      const offsetMs = clocks.get(replay.lane.server)?.offsetMs ?? 0;
      return replay.lane.facts
        .filter(({ event }) => event.type !== 'unrecognized')
        .map((fact): Moment => ({
          atMs: fact.timeMs + offsetMs,
          replay,
          fact,
        }));
    })
    .sort((one, other) => one.atMs - other.atMs);
  for (const { atMs, replay, fact } of moments) {
    ensemble.hear(fact.event, replay.lane, replay.findLostPeer(fact), atMs);
    replay.apply(fact, atMs);
  }
  for (const replay of replays) replay.endIfRemoved(moments);
  return replays.map(({ lane, records }) => ({
    sid: sid(lane.server),
    records,
    missedCount: lane.parts.reduce((sum, { source }) => sum + source.leftOutCount, 0),
  }));
}

/** What each server's log reveals about the other servers. */
class Ensemble {
  /** The servers that have a log. */
  readonly myids: ReadonlySet<number | null>;
  readonly members: MemberHistory | null;
  /** The most recent leader. */
  leadership: { readonly leader: number | null; readonly epoch: Epoch } | null = null;
  /** When others first noticed that a server is gone, by its `myid`. */
  readonly #gone = new Map<number, number>();

  constructor(lanes: readonly ServerLane[], members: MemberHistory | null) {
    this.members = members;
    this.myids = new Set(lanes.map(({ myid }) => myid));
  }

  hear(event: LogEvent, { myid }: ServerLane, lost: Sid | null, atMs: number): void {
    if (event.type === 'established')
      this.leadership = { leader: myid, epoch: epochOf(event.zxid) };
    if (lost !== null && !this.#gone.has(Number(lost))) this.#gone.set(Number(lost), atMs);
    if (event.type !== 'started' && myid !== null) this.#gone.delete(myid);
  }

  goneSince(myid: number | null): number | null {
    return myid === null ? null : (this.#gone.get(myid) ?? null);
  }
}

/** Converts one server's log into replay events. */
class ServerReplay {
  readonly lane: ServerLane;
  readonly records: LoggedRecord[] = [];
  readonly #ensemble: Ensemble;
  readonly #self: Sid;
  readonly #limits = { tickTime: 0, initLimit: 0, syncLimit: 0 };
  /** The votes of this round, by voter. */
  readonly #heard = new Map<Sid, VoteView>();
  /** Each learner's id, by the name of its handler thread. */
  readonly #learners = new Map<string, Sid>();
  #planned: Sid | null = null;
  #hasStarted = false;
  #lastMs: number | null = null;
  #round = -1n;
  #ownVote: VoteView | null = null;
  #leader: Sid | null = null;
  /**
   * The leader for this server's next role, if a reconfiguration starts that role without an
   * election.
   */
  #designated: Sid | null = null;
  /** The configuration that this server's last `membership` event reported as active. */
  #active: Membership | null = null;
  /** The last zxid of this server's initial synchronization with the leader. */
  #synced: Zxid | null = null;
  /** Why this server last stopped following or leading. */
  #ended: { readonly by: 'leaderLost' | 'leadershipEnded'; readonly reason: string } | null = null;

  constructor(lane: ServerLane, ensemble: Ensemble) {
    this.lane = lane;
    this.#ensemble = ensemble;
    this.#self = sid(lane.myid ?? lane.server);
  }

  apply(fact: FactWithFile, atMs: number): void {
    const place = toLineLocation(fact);
    if (fact.event.type === 'started') this.#start(atMs, place);
    this.#inferMembership(fact.event, atMs, place);
    for (const event of this.#eventsOf(withOwnReason(fact), fact.thread))
      this.#emit(event, atMs, place);
    this.#lastMs = atMs;
  }

  /**
   * Adds a stop event for a removed server. Its log may show no stop, and it has no restart from which `#start`
   * could infer one. However, its leader logs the lost connection.
   */
  endIfRemoved(moments: readonly Moment[]): void {
    const { members } = this.#ensemble;
    const lastMs = this.#lastMs;
    if (members === null || lastMs === null) return;
    const loss = moments.find(
      ({ atMs, replay, fact }) => atMs >= lastMs && replay.#lostLearner(fact) === this.#self,
    );
    if (loss === undefined || this.records.at(-1)?.event.type === 'stopped') return;
    const { voters, observers } = membershipAt(members, loss.atMs);
    if ([...voters, ...(observers ?? [])].includes(Number(this.#self))) return;
    const reason = 'its log ends, and its leader lost it';
    const event = { topic: 'peer', type: 'stopped', cause: 'told', reason } as const;
    this.#emit(event, loss.atMs, toLineLocation(loss.fact), true);
  }

  /** The server whose connection was closed in this entry. */
  findLostPeer(fact: FactWithFile): Sid | null {
    const { event } = fact;
    if (event.type === 'linkBroken') return event.peer;
    if (!('reason' in event) || /timed out/i.test(event.reason)) return null;
    return event.type === 'leaderLost' ? this.#leader : (this.#lostLearner(fact) ?? null);
  }

  #lostLearner({ event, thread }: FactWithFile): Sid | undefined {
    if (event.type === 'learnerClosed') return event.learner;
    return event.type === 'learnerLost' ? this.#learnerOf(thread) : undefined;
  }

  /**
   * ZooKeeper does not log its members. So when a server reconfigures or has synchronized, assume
   * that it has the membership inferred for that moment.
   */
  #inferMembership({ type }: LogEvent, atMs: number, place: LogLineLocation): void {
    const { members } = this.#ensemble;
    if (members === null || !LEARNS_MEMBERS.has(type)) return;
    const membership = membershipAt(members, atMs);
    if (membership.version <= (this.#active ?? members.initial).version) return;
    this.#active = membership;
    const active = toConfigView(membership);
    this.#emit({ topic: 'peer', type: 'membership', active, next: null }, atMs, place, true);
  }

  #configuration(event: Extract<LogEvent, { type: 'configuration' }>): readonly ProbeEvent[] {
    const logged = new Membership(event.voters, event);
    const before = this.#active;
    if (event.isActive) this.#active = logged;
    // The active configuration is logged again before each proposed one.
    if (this.#active === null || (event.isActive && before?.version === logged.version)) return [];
    const next = event.isActive ? null : toConfigView(logged);
    return [{ topic: 'peer', type: 'membership', active: toConfigView(this.#active), next }];
  }

  #emit(event: ProbeEvent, atMs: number, place: LogLineLocation, isInferred = false): void {
    this.records.push({
      sid: sid(this.lane.server),
      timeMs: atMs,
      wallTimeMs: atMs,
      sequence: this.records.length + 1,
      event,
      place,
      ...(isInferred && { isInferred }),
    });
  }

  /**
   * Handles a start, and infers the stop before it if the log has earlier lines. A killed server logs no stop, and
   * neither does an Apache server that is shut down. Tabkeeper logs a requested stop, but that line (`shutDown`) gives no
   * replay event. The stop is dated to when another server first lost this one, or else to the log's previous line.
   */
  #start(atMs: number, place: LogLineLocation): void {
    if (this.#lastMs !== null) {
      const reason = 'its log has no further lines until the restart';
      const endedMs = this.#ensemble.goneSince(this.lane.myid) ?? this.#lastMs;
      this.#emit({ topic: 'peer', type: 'stopped', cause: 'told', reason }, endedMs, place, true);
    }
    this.#hasStarted = true;
    this.#leader = null;
    this.#ended = null;
    this.#heard.clear();
    this.#emit(logged('turn', 'Was started.'), atMs, place);
  }

  #eventsOf(event: LogEvent, thread: string): readonly ProbeEvent[] {
    switch (event.type) {
      case 'started':
      case 'version':
      case 'host':
      case 'listening':
      case 'clientPortBound':
      case 'newLeader':
      case 'loaded':
      case 'logCreated':
      case 'restored':
      case 'snapshotStarted':
      case 'learnerClosed':
      case 'serving':
      case 'awaitsCallback':
      case 'reconfigured':
      case 'roleChanged':
      case 'servingEnded':
      case 'shutDown':
      case 'routine':
      case 'unrecognized':
        return [];
      case 'configuration':
        return this.#configuration(event);
      case 'leaderSuggested':
        this.#designated = event.leader;
        return [];
      case 'reconfigRestart':
        this.#designated ??= this.#leader;
        return [];
      case 'setting':
        this.#limits[event.name] = event.value;
        return [];
      case 'failure':
        return event.isFatal
          ? [{ topic: 'peer', type: 'stopped', cause: 'told', reason: event.reason }]
          : [logged('step', `Reported a failure: ${event.reason}.`)];
      case 'truncated':
        return [];
      case 'historyKept':
        return [logged('step', `Kept its old files in ${event.folders}.`)];
      case 'clientRefused':
        return [logged('detail', 'Refused a client, because it was not serving.')];
      case 'stopped':
        return [{ topic: 'peer', type: 'stopped', cause: 'told', reason: event.reason }];
      case 'state':
      case 'electionStarted':
      case 'vote':
      case 'nobodyAnswered':
        return this.#election(event);
      case 'notReached':
        return [{ ...event, topic: 'election' }];
      case 'linkBroken':
        return [
          logged(
            'detail',
            `Lost its election connection to server ${event.peer}: ${event.reason}.`,
          ),
        ];
      case 'sameId':
        return [logged('step', 'Was contacted by a server with its own id.')];
      case 'unknownPeer':
        return [
          logged('step', `Ignored server ${event.peer}, which is not in its list of members.`),
        ];
      case 'leaderReached':
      case 'learnerCame':
      case 'syncPlanned':
      case 'syncSent':
      case 'syncReceived':
      case 'upToDate':
      case 'established':
        return this.#synchronisation(event, thread);
      case 'leaderLost':
      case 'leadershipEnded':
        this.#ended = { by: event.type, reason: event.reason };
        return [];
      case 'learnerLate':
        return [logged('step', 'Gave up on a server that did not answer within syncLimit.')];
      case 'learnerLost':
        return [this.#learnerLost(event.reason, thread)];
      case 'flushWasSlow':
        return [logged('step', `Waited ${event.tookMs} ms for its disk.`)];
      case 'pauseSeen':
        return [
          logged(
            'turn',
            `Was paused for ${event.tookMs} ms${event.isCollector ? ' by garbage collection' : ''}.`,
          ),
        ];
      case 'diskFailed': {
        const kind = event.isFull ? 'full' : 'failed';
        return [{ topic: 'storage', type: 'failed', kind, file: '', message: `${event.message}.` }];
      }
      case 'outOfMemory':
        return [logged('turn', `Ran out of memory: ${event.message}.`)];
      case 'snapshotTaken':
        return event.tookMs < SLOW_SNAPSHOT_MS
          ? [logged('detail', `Wrote a snapshot in ${event.tookMs} ms.`)]
          : [logged('step', `Wrote a snapshot, which took ${event.tookMs} ms.`)];
      default:
        return this.#client(event);
    }
  }

  #election(
    event: Extract<LogEvent, { type: 'state' | 'electionStarted' | 'vote' | 'nobodyAnswered' }>,
  ): readonly ProbeEvent[] {
    switch (event.type) {
      case 'state':
        if (event.isElected !== true) this.#designated = event.leader ?? this.#designated;
        return event.state === 'LOOKING' ? this.#look() : this.#takeRole(event.state, event.leader);
      case 'electionStarted':
        this.#heard.clear();
        this.#ownVote = null;
        return [];
      case 'nobodyAnswered':
        return [
          logged(
            'detail',
            `Heard no new vote, and asked again with a timeout of ${event.waitMs} ms.`,
          ),
        ];
      case 'vote':
        return event.peer === this.#self ? this.#vote(event) : this.#hear(event);
    }
  }

  #hear({ peer, state, vote, round }: Extract<LogEvent, { type: 'vote' }>): readonly ProbeEvent[] {
    this.#heard.set(peer, vote);
    return [{ topic: 'election', type: 'notificationReceived', peer, state, vote, round }];
  }

  /** Handles the server's own vote. Receiving it implies that the server sent it to every voter. */
  #vote({ state, vote, round }: Extract<LogEvent, { type: 'vote' }>): readonly ProbeEvent[] {
    const before = this.#ownVote;
    const sent = [...this.#ensemble.myids]
      .filter((peer) => peer !== null && peer !== Number(this.#self))
      .map((peer): ProbeEvent => ({
        topic: 'election',
        type: 'notificationSent',
        peer: sid(peer ?? 0),
        state,
        vote,
        round,
      }));
    this.#ownVote = vote;
    this.#heard.set(this.#self, vote);
    if (before === null || round !== this.#round) {
      this.#round = round;
      return [{ topic: 'election', type: 'roundStarted', round, vote }, ...sent];
    }
    if (before.leader === vote.leader) return sent;
    const from =
      [...this.#heard].find(
        ([peer, { leader }]) => peer !== this.#self && leader === vote.leader,
      )?.[0] ?? vote.leader;
    const decidedBy =
      before.peerEpoch !== vote.peerEpoch
        ? 'peerEpoch'
        : before.zxid !== vote.zxid
          ? 'zxid'
          : 'sid';
    return [
      { topic: 'election', type: 'voteChanged', from, oldVote: before, vote, decidedBy },
      ...sent,
    ];
  }

  #look(): readonly ProbeEvent[] {
    const hasStarted = this.#hasStarted;
    const ended = this.#ended;
    const leader = this.#leader;
    this.#hasStarted = false;
    this.#designated = null;
    this.#ended = null;
    this.#leader = null;
    const state = { topic: 'peer', type: 'state', state: 'LOOKING' } as const;
    if (hasStarted) return [{ ...state, cause: { kind: 'started' } }];
    if (ended?.by === 'leaderLost' && leader !== null) {
      return [{ ...state, cause: { kind: 'leaderLost', leader, reason: ended.reason } }];
    }
    if (ended === null) return [notServing('it started looking for a leader')];
    if (LOST_QUORUM.test(ended.reason)) return [notServing('it lost its quorum and stepped down')];
    const text = ended.by === 'leaderLost' ? 'it lost its leader' : 'it stepped down';
    return [notServing(`${text} (${ended.reason})`)];
  }

  #takeRole(
    state: 'FOLLOWING' | 'LEADING' | 'OBSERVING',
    elected: Sid | undefined,
  ): readonly ProbeEvent[] {
    const designated = this.#designated;
    if (designated !== null) {
      this.#leader = designated;
      this.#designated = null;
      this.#ended = null;
      const cause = { kind: 'reconfigured', leader: designated } as const;
      return [{ topic: 'peer', type: 'state', state, cause }];
    }
    const leading = [...this.#heard.values()].find(({ leader }) => leader === this.#self);
    const named = [...this.#heard.values()].findLast(({ leader }) => leader === elected);
    const vote =
      state === 'LEADING'
        ? (this.#ownVote ?? leading)
        : (named ?? mostVoted(this.#heard) ?? this.#ownVote);
    if (vote === null || vote === undefined) {
      return [logged('turn', `Became ${state}. Its log does not say whom it voted for.`)];
    }
    this.#leader = vote.leader;
    const supporters = [...this.#heard]
      .filter(([, { leader }]) => leader === vote.leader)
      .map(([peer]) => peer);
    return [{ topic: 'peer', type: 'state', state, cause: { kind: 'elected', vote, supporters } }];
  }

  #synchronisation(
    event: Extract<
      LogEvent,
      {
        type:
          | 'leaderReached'
          | 'learnerCame'
          | 'syncPlanned'
          | 'syncSent'
          | 'syncReceived'
          | 'upToDate'
          | 'established';
      }
    >,
    thread: string,
  ): readonly ProbeEvent[] {
    switch (event.type) {
      case 'leaderReached':
        return [logged('detail', `Connected to its leader at ${event.address}.`)];
      case 'learnerCame':
        this.#learners.set(thread, event.learner);
        return [logged('detail', `Accepted a connection from server ${event.learner}.`)];
      case 'syncPlanned':
        this.#planned = event.learner;
        return [];
      case 'syncSent': {
        const learner = event.learner ?? this.#learnerOf(thread) ?? this.#planned;
        const to = learner === null ? 'another server' : `server ${learner}`;
        return [
          logged(
            'step',
            `Sent ${to} ${SYNC_DESCRIPTIONS[event.sync]}, up to ${zxidToString(event.zxid)}.`,
          ),
        ];
      }
      case 'syncReceived': {
        const { sync, zxid } = event;
        if (this.#leader === null || zxid === null) {
          return [logged('step', `Received ${SYNC_DESCRIPTIONS[sync]} from its leader.`)];
        }
        this.#synced = zxid;
        return [{ topic: 'zab', type: 'synchronizing', leader: this.#leader, sync, zxid }];
      }
      case 'upToDate':
        return [...this.#upToDate(), serving('it has all that its leader has')];
      case 'established': {
        const epoch = epochOf(event.zxid);
        return [
          { topic: 'zab', type: 'established', epoch, supporters: event.supporters },
          serving('a quorum follows it'),
        ];
      }
    }
  }

  /**
   * Returns the `upToDate` event if the epoch is known. Only the leader's log contains the epoch.
   */
  #upToDate(): readonly ProbeEvent[] {
    const { leadership } = this.#ensemble;
    const leader = this.#leader;
    if (leadership === null || leader === null || leadership.leader !== Number(leader)) return [];
    if (this.#synced === null) return [];
    const { epoch } = leadership;
    return [{ topic: 'zab', type: 'upToDate', leader, epoch, zxid: this.#synced }];
  }

  #learnerOf(thread: string): Sid | undefined {
    return thread.startsWith('LearnerHandler-') ? this.#learners.get(thread) : undefined;
  }

  #learnerLost(reason: string, thread: string): ProbeEvent {
    const learner = this.#learnerOf(thread);
    return learner === undefined
      ? logged('step', `Lost its connection to another server: ${reason}.`)
      : { topic: 'zab', type: 'learnerDropped', learner, reason };
  }

  #client(
    event: Extract<
      LogEvent,
      {
        type:
          | 'sessionOpened'
          | 'sessionRenewed'
          | 'sessionGone'
          | 'sessionExpired'
          | 'clientLost'
          | 'tooManyConnections'
          | 'tooLarge';
      }
    >,
  ): readonly ProbeEvent[] {
    switch (event.type) {
      case 'sessionOpened':
        return this.#sessionOpened(event);
      case 'sessionRenewed': {
        const { sessionId } = event;
        return [
          logged(
            'detail',
            `Heard from session ${sessionIdToString(sessionId)} on a new connection.`,
          ),
        ];
      }
      case 'sessionGone': {
        const { sessionId } = event;
        return [{ topic: 'session', type: 'reattached', sessionId, valid: false, connection: 0 }];
      }
      case 'sessionExpired':
        return [{ ...event, topic: 'session', type: 'expired' }];
      case 'clientLost': {
        const { sessionId, reason } = event;
        return [{ topic: 'session', type: 'disconnected', sessionId, connection: 0, reason }];
      }
      case 'tooManyConnections':
        return [
          logged(
            'step',
            `Refused a connection${event.client === null ? '' : ` from ${event.client}`}: the limit is ${event.limit}.`,
          ),
        ];
      case 'tooLarge':
        return [
          logged(
            'step',
            `Rejected an oversized request of ${event.sizeBytes} bytes${event.client === null ? '' : ` from ${event.client}`}.`,
          ),
        ];
    }
  }

  /**
   * Every server logs each new session, but the replay needs only one event. If we have the log of
   * the client's own server, only that server emits the event.
   */
  #sessionOpened({
    sessionId,
    timeoutMs,
  }: Extract<LogEvent, { type: 'sessionOpened' }>): readonly ProbeEvent[] {
    if (timeoutMs !== null) {
      return [{ topic: 'session', type: 'opened', sessionId, timeoutMs, connection: 0 }];
    }
    const host = sidOfSession(sessionId);
    // A session id has only the low byte of its server's id.
    const isHost = (myid: number | null): boolean => myid !== null && myid % 256 === Number(host);
    if (!isHost(Number(this.#self)) && [...this.#ensemble.myids].some(isHost)) return [];
    return [logged('detail', `Opened session ${sessionIdToString(sessionId)}.`)];
  }
}

const logged = (weight: LogImportance, text: string): ProbeEvent => ({
  topic: 'peer',
  type: 'logged',
  weight,
  text,
});

/**
 * Returns the event with Tabkeeper's original reason for a lost connection. Parsing had translated
 * that reason into a Java exception, which the replay should not show.
 */
function withOwnReason({ event, original }: FactWithFile): LogEvent {
  const isLoss =
    event.type === 'notReached' || event.type === 'leaderLost' || event.type === 'learnerLost';
  return isLoss && original !== undefined
    ? { ...event, reason: original.replace(/^.*?: /, '') }
    : event;
}

const notServing = (reason: string): ProbeEvent => ({
  topic: 'peer',
  type: 'serving',
  serving: false,
  reason,
});

const serving = (reason: string): ProbeEvent => ({
  topic: 'peer',
  type: 'serving',
  serving: true,
  reason,
});

function mostVoted(heard: ReadonlyMap<Sid, VoteView>): VoteView | undefined {
  const counts = new Map<Sid, number>();
  for (const { leader } of heard.values()) counts.set(leader, (counts.get(leader) ?? 0) + 1);
  return [...heard.values()].sort(
    (one, other) => (counts.get(other.leader) ?? 0) - (counts.get(one.leader) ?? 0),
  )[0];
}
