/** The replay of an incident: a cluster built from the events in the logs, and its playback controls. */

import type { ProbeRecord, SeatView } from '../../../../core/ports/probe.ts';
import { sid } from '../../../../core/wire/ids.ts';
import { Membership } from '../../../../events/recording/index.ts';
import type { ServerView, TimelineRow } from '../../../../events/model/index.ts';
import type { Cause, Incident, LoggedRecord } from '../../incident.ts';
import type { PeerLink } from '../../../../ui/views/cluster/types.ts';
import { ClusterState } from '../../../../ui/state/clusterState.svelte.ts';
import { RecordingControls } from '../../../../ui/views/timeline/timeControls.ts';

/** Slowdown factors. Logs often cover hours, of which a few seconds matter. */
export const REPLAY_SPEEDS: readonly number[] = [10, 1, 0.1, 0.01, 0.001];
const DEFAULT_SPEED = 0.1;

/** From `atMs` on, a server follows this leader, or none. */
interface LeaderChange {
  readonly atMs: number;
  readonly leader: number | null;
}

export class IncidentReplay extends RecordingControls {
  readonly cluster: ClusterState;
  /** The start of each cause, for the timeline. */
  readonly faults: readonly { readonly atMs: number; readonly label: string }[];
  readonly #causes: readonly Cause[];
  /** By server, in chronological order. */
  readonly #leaderChanges: ReadonlyMap<number, readonly LeaderChange[]>;

  /** Starts at the most likely cause or, without one, where a server last started or stopped serving. */
  constructor({ span, film, finding: { causes }, servers, voterCount, members }: Incident) {
    const { fromMs, toMs: lastLineMs } = span ?? { fromMs: 0, toMs: 0 };
    const ids = servers.map(({ server }) => server);
    const membership =
      members === undefined
        ? guessMembership(ids, film, voterCount ?? ids.length)
        : new Membership(members.voters, members);
    // The timeline gives each event a distinct time, so the events of the last millisecond end
    // slightly after `lastLineMs`.
    const endMs = (): number => Math.max(lastLineMs, cluster.timeline.span?.toMs ?? 0);
    const cluster: ClusterState = new ClusterState(0, membership, endMs, endMs, { isLab: false });
    for (const batch of film) cluster.addEvents(batch);
    for (const cause of causes) if (cause.kind === 'pause') markPaused(cluster, cause);
    for (const cause of causes) if (cause.isSilent) markSilent(cluster, cause);
    super(cluster.playhead, fromMs, endMs());
    this.cluster = cluster;
    this.#causes = causes;
    this.#leaderChanges = new Map(
      film.map((batch) => [Number(batch.sid), batch.records.flatMap(toLeaderChanges)]),
    );
    this.faults = causes.map((cause) => ({
      atMs: cause.span.fromMs,
      label: cause.certainty === 'possible' ? 'Possible cause' : 'Cause',
    }));
    cluster.playhead.slowdown = DEFAULT_SPEED;
    const serving = cluster.timeline.explained.findLast(
      ({ record }) => record.event.type === 'serving',
    );
    const [cause] = causes;
    this.show(cause === undefined ? (serving?.atMs ?? fromMs) : findStartMs(cluster, cause));
  }

  override show(atMs: number): void {
    this.cluster.selectedRow = null;
    super.show(atMs);
  }

  /** The selected message or else the latest event, with its log line. */
  get currentRecord(): LoggedRecord | null {
    const { selectedRow, playhead, timeline } = this.cluster;
    const record = recordOf(selectedRow) ?? timeline.around(playhead.atMs).last;
    return record !== null && isLogged(record) ? record : null;
  }

  /**
   * The links between leaders and their followers, and the cut links. The logs say too little about
   * other links to draw them.
   */
  get links(): readonly PeerLink[] {
    const { servers, playhead } = this.cluster;
    const { atMs } = playhead;
    const cuts = this.#causes.filter((cause) => this.#isCutAt(cause, atMs));
    return servers.flatMap((from) =>
      servers.flatMap((to): readonly PeerLink[] => {
        if (from.sid >= to.sid) return [];
        const isCut = cuts.some(
          (cut) => cut.servers.includes(from.sid) && cut.servers.includes(to.sid),
        );
        if (!isCut && !this.#follows(from, to, atMs) && !this.#follows(to, from, atMs)) return [];
        const isSilent = from.presence === 'silent' || to.presence === 'silent';
        return [{ from: from.sid, to: to.sid, state: isCut ? 'down' : isSilent ? 'silent' : 'up' }];
      }),
    );
  }

  /** Null if there was no leader at that time, or the logs do not show one. */
  leaderAt(atMs: number): number | null {
    const { servers } = this.cluster.timeline.pictureAt(atMs);
    return [...servers].find(([, { state }]) => state === 'LEADING')?.[0] ?? null;
  }

  /** A cut lasts until one of its ends follows a leader again. */
  #isCutAt({ kind, servers, span }: Cause, atMs: number): boolean {
    if (kind !== 'cutLink' || atMs < span.fromMs) return false;
    return !servers
      .flatMap((server) => this.#leaderChanges.get(server) ?? [])
      .some((change) => change.leader !== null && change.atMs > span.fromMs && change.atMs <= atMs);
  }

  #follows(learner: ServerView, leader: ServerView, atMs: number): boolean {
    if (learner.state === null || learner.state === 'LOOKING') return false;
    if (leader.state === null && leader.presence !== 'silent') return false;
    const last = this.#leaderChanges.get(learner.sid)?.findLast((change) => change.atMs <= atMs);
    return last?.leader === leader.sid;
  }
}

/**
 * Returns the time at which to show a cause. The timeline places each event slightly after its
 * timestamp. If the cause starts with a server's stop, use the time of that event, or the server
 * would still be drawn as running.
 */
function findStartMs({ timeline }: ClusterState, { servers, span }: Cause): number {
  const stop = timeline.explained.findLast(
    ({ record }) =>
      record.event.type === 'stopped' &&
      servers.includes(Number(record.sid)) &&
      Math.abs(record.timeMs - span.fromMs) < 1,
  );
  return Math.max(span.fromMs, stop?.atMs ?? span.fromMs);
}

/** A paused server logs nothing, so its pause has to be added to the events. */
function markPaused(cluster: ClusterState, { servers, span }: Cause): void {
  const records = servers.flatMap((server) => [
    // Start the pause 1 ms early, so that the server is already drawn as paused when the replay
    // opens at this cause.
    seatRecord(server, span.fromMs - 1, SILENT),
    seatRecord(server, span.toMs, null),
  ]);
  cluster.addEvents({ sid: sid(0), records, missedCount: 0 });
}

/**
 * Draws a server that stopped responding and never returned as silent. It may be frozen, so it must
 * not be drawn as stopped.
 */
function markSilent(cluster: ClusterState, { servers, span, certainty }: Cause): void {
  if (certainty === 'possible') return;
  const records = servers.map((server) => seatRecord(server, span.fromMs - 1, SILENT));
  cluster.addEvents({ sid: sid(0), records, missedCount: 0 });
}

/**
 * Guesses which servers are the voters, because the logs give only their number. Takes the known
 * servers first, with observers last. If those are too few, fills up with unused ids.
 */
function guessMembership(
  known: readonly number[],
  film: Incident['film'],
  voterCount: number,
): Membership {
  const observers = film
    .filter(({ records }) =>
      records.some(({ event }) => event.type === 'state' && event.state === 'OBSERVING'),
    )
    .map((batch) => Number(batch.sid));
  const ids = [...known.filter((id) => !observers.includes(id)), ...observers];
  for (let free = 1; ids.length < voterCount; free++) if (!ids.includes(free)) ids.push(free);
  return new Membership(ids.slice(0, voterCount));
}

const SILENT: SeatView = {
  kind: 'participant',
  disk: 'none',
  presence: 'silent',
  state: null,
  serving: false,
  zxid: null,
  loggedZxid: null,
  epoch: null,
};

const seatRecord = (server: number, atMs: number, seat: SeatView | null): ProbeRecord => ({
  sid: sid(0),
  timeMs: atMs,
  wallTimeMs: atMs,
  sequence: 0,
  event: { topic: 'room', type: 'seat', peer: sid(server), seat },
});

function toLeaderChanges({ event, timeMs }: ProbeRecord): readonly LeaderChange[] {
  if (event.topic !== 'peer') return [];
  if (event.type === 'stopped') return [{ atMs: timeMs, leader: null }];
  if (event.type !== 'state') return [];
  const { cause } = event;
  if (cause.kind === 'reconfigured' && cause.leader !== undefined) {
    return [{ atMs: timeMs, leader: Number(cause.leader) }];
  }
  const isElected = cause.kind === 'elected' || cause.kind === 'joined';
  return [{ atMs: timeMs, leader: isElected ? Number(cause.vote.leader) : null }];
}

function recordOf(row: TimelineRow | null): ProbeRecord | null {
  if (row === null) return null;
  return row.type === 'mark' ? row.record : (row.received ?? row.sent);
}

const isLogged = (record: ProbeRecord): record is LoggedRecord => 'place' in record;
