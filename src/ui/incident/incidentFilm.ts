/** The film of an incident: what the logs tell, on a cluster, and the shown moment of it. */

import { findElectionSpans } from '../../events/elections.ts';
import { Membership } from '../../events/membership.ts';
import type { TimelineRow } from '../../events/rows.ts';
import type { ProbeRecord, SeatView } from '../../core/ports/probe.ts';
import type {
  Cause,
  Incident,
  LogLineLocation,
  LoggedRecord,
} from '../../inspect/logs/incident.ts';
import { sid } from '../../core/wire/ids.ts';
import { ClusterState } from '../state/clusterState.svelte.ts';
import type { TimeControls } from '../lab/timeControls.ts';
import type { RingLink, RingServer } from '../cluster/ringServers.ts';

/** As factors of slowness: most nights last hours, and the interesting part of them seconds. */
export const FILM_SPEEDS: readonly number[] = [10, 1, 0.1, 0.01, 0.001];
const USUAL_SPEED = 0.1;

/** From that moment on, the server follows this leader, or nobody. */
interface Following {
  readonly atMs: number;
  readonly leader: number | null;
}

export class IncidentFilm implements TimeControls {
  readonly cluster: ClusterState;
  readonly seenMs: number;
  readonly harms: readonly { readonly timeMs: number }[];
  readonly #fromMs: number;
  readonly #causes: readonly Cause[];
  /** By server, in order of time. */
  readonly #following: ReadonlyMap<number, readonly Following[]>;

  constructor({ span, film, finding, servers, voterCount }: Incident) {
    const { fromMs, toMs } = span ?? { fromMs: 0, toMs: 0 };
    this.#fromMs = fromMs;
    this.seenMs = toMs;
    this.#causes = finding.causes;
    this.#following = new Map(
      film.map(({ sid: of, records }) => [Number(of), records.flatMap(followingOf)]),
    );
    this.harms = finding.causes.map((cause) => ({ timeMs: cause.span.fromMs }));
    const lanes = servers.map(({ server }) => server);
    const membership = guessMembership(lanes, film, voterCount ?? lanes.length);
    const endMs = (): number => toMs;
    this.cluster = new ClusterState(0, membership, endMs, endMs, false);
    this.cluster.playhead.slower = USUAL_SPEED;
    for (const batch of film) this.cluster.tell(batch);
    for (const cause of finding.causes) if (cause.kind === 'pause') this.#silence(cause);
    this.show(this.#firstMomentMs);
  }

  show(atMs: number): void {
    this.cluster.chosen = null;
    this.cluster.playhead.show(Math.max(this.#fromMs, atMs));
  }

  frame(elapsedMs: number): void {
    const { playhead } = this.cluster;
    playhead.frame(elapsedMs);
    if ((playhead.momentMs ?? 0) >= this.seenMs) playhead.pause();
  }

  toStart(): void {
    this.show(this.#fromMs);
  }

  step(way: 'next' | 'back', by: 'event' | 'decision'): void {
    this.cluster.playhead.step(way, by);
  }

  toggle(): void {
    const { playhead } = this.cluster;
    if (playhead.isPlaying) playhead.pause();
    else if ((playhead.momentMs ?? 0) >= this.seenMs) playhead.play(this.#fromMs);
    else playhead.play();
  }

  /** To the next start or end of an election, the next cause, or the end. */
  toNextMark(): void {
    const nowMs = this.cluster.nowMs;
    const marks = [...this.#electionEnds, ...this.harms.map(({ timeMs }) => timeMs)];
    this.show(Math.min(...marks.filter((atMs) => atMs > nowMs), this.seenMs));
  }

  /** The line behind the chosen row of the conversation, or else behind the last event; null if there is none. */
  get place(): LogLineLocation | null {
    const { chosen, playhead, timeline } = this.cluster;
    const record = recordOf(chosen) ?? timeline.around(playhead.atMs).last;
    return record !== null && isLogged(record) ? record.place : null;
  }

  /** Who led at that moment; null if nobody did, or nothing tells. */
  leaderAt(atMs: number): number | null {
    const { servers } = this.cluster.timeline.pictureAt(atMs);
    return [...servers].find(([, { state }]) => state === 'LEADING')?.[0] ?? null;
  }

  /** Who follows whom, and which connection is cut. Of other connections the logs say little, so none is drawn. */
  linksOf(servers: readonly RingServer[]): readonly RingLink[] {
    const atMs = this.cluster.playhead.atMs;
    const cuts = this.#causes.filter(
      (cause) => cause.kind === 'cutLink' && this.#isOpen(cause, atMs),
    );
    return servers.flatMap((from, index) =>
      servers.slice(index + 1).flatMap((to) => {
        const isCut = cuts.some(
          ({ servers: ends }) => ends.includes(from.sid) && ends.includes(to.sid),
        );
        const follows = this.#follows(from, to, atMs) || this.#follows(to, from, atMs);
        if (!isCut && !follows) return [];
        const state = isCut ? 'down' : 'up';
        return [{ key: `${from.sid}-${to.sid}`, from, to, state, via: null }];
      }),
    );
  }

  /** A cut lasts until one of its ends follows somebody again. */
  #isOpen({ servers, span }: Cause, atMs: number): boolean {
    const isNew = (each: Following): boolean =>
      each.leader !== null && each.atMs > span.fromMs && each.atMs <= atMs;
    return (
      atMs >= span.fromMs && !servers.some((end) => this.#following.get(end)?.some(isNew) === true)
    );
  }

  #follows(one: RingServer, other: RingServer, atMs: number): boolean {
    if (one.state === null || one.state === 'LOOKING' || other.state === null) return false;
    const last = this.#following.get(one.sid)?.findLast((each) => each.atMs <= atMs);
    return last?.leader === other.sid;
  }

  /** A server that stands still writes no line, and the others only notice later. */
  #silence({ servers, span }: Cause): void {
    const records = servers.flatMap((server) => [
      // Before the last line it wrote, so that it is silent from the first shown moment on.
      seatRecord(server, span.fromMs - 1, SILENT),
      seatRecord(server, span.toMs, null),
    ]);
    this.cluster.tell({ sid: sid(0), records, missedCount: 0 });
  }

  get #electionEnds(): readonly number[] {
    return findElectionSpans(this.cluster.timeline.explained).flatMap(({ fromMs, untilMs }) => [
      fromMs,
      untilMs ?? fromMs,
    ]);
  }

  /** Where the likeliest cause begins. Without one, when the last server had begun to serve. */
  get #firstMomentMs(): number {
    const { explained } = this.cluster.timeline;
    const lastServing = explained.findLast(({ record: { event } }) => event.type === 'serving');
    return this.harms[0]?.timeMs ?? lastServing?.atMs ?? this.#fromMs;
  }
}

/** Logs give only the number of voters. Takes the known servers, observers last, then unused ids for missing logs. */
function guessMembership(
  lanes: readonly number[],
  film: Incident['film'],
  voterCount: number,
): Membership {
  const observers = film
    .filter(({ records }) =>
      records.some(({ event }) => event.type === 'state' && event.state === 'OBSERVING'),
    )
    .map((batch) => Number(batch.sid));
  const ids = [...lanes.filter((lane) => !observers.includes(lane)), ...observers];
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

function followingOf({ event, timeMs }: ProbeRecord): readonly Following[] {
  if (event.topic !== 'peer') return [];
  if (event.type === 'stopped') return [{ atMs: timeMs, leader: null }];
  if (event.type !== 'state') return [];
  const { cause } = event;
  const isElected = cause.kind === 'elected' || cause.kind === 'joined';
  return [{ atMs: timeMs, leader: isElected ? Number(cause.vote.leader) : null }];
}

function recordOf(row: TimelineRow | null): ProbeRecord | null {
  if (row === null) return null;
  return row.type === 'mark' ? row.record : (row.received ?? row.sent);
}

const isLogged = (record: ProbeRecord): record is LoggedRecord => 'place' in record;
