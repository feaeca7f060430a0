/**
 * Tracks the servers and their logs as a replay advances. After the replay's start, only a server's own events and the
 * narrated faults change this state, because a room's other reports lag behind. Pure.
 */

import { type Entry, MIN_EVENT_GAP_MS } from '../../model/timeline/causalOrder.ts';
import type { EnsemblePicture } from '../../model/servers/ensemblePicture.ts';
import { type ServerView, serverViews } from '../../model/servers/serverViews.ts';
import type { Timeline } from '../../model/timeline/timeline.ts';
import type { TxnLogs } from '../../model/writes/txnLogs.ts';
import { type BallotBox, ballotBoxAfter, EMPTY_BOX } from '../../model/elections/ballotBox.ts';
import type { Absence, Outages } from '../../model/servers/outages.ts';
import type { ReplayServer, ReplayStep } from './replay.ts';

type Role = Omit<ReplayServer, 'sid' | 'epoch' | 'round' | 'votes' | 'ballots'>;

const UNKNOWN: Role = { state: null, absence: 'unknown', isServing: false, leader: null };
const ABSENCES: Readonly<Record<ServerView['presence'], Absence>> = {
  absent: 'unknown',
  here: 'unknown',
  closed: 'closed',
  crashed: 'crashed',
  silent: 'silent',
  cutOff: 'silent',
};

export class ReplayState {
  readonly logs: TxnLogs;
  readonly #roles = new Map<number, Role>();
  readonly #boxes = new Map<number, BallotBox>();
  /** Servers whose tab has come back since they left. */
  readonly #returned = new Set<number>();
  readonly #outages: Outages;
  /** Used only for the servers' connections and epochs. */
  readonly #picture: EnsemblePicture;

  /** The state just before the event at `fromMs`. */
  constructor(timeline: Timeline, outages: Outages, fromMs: number) {
    const { entries, self } = timeline;
    const beforeMs = fromMs - MIN_EVENT_GAP_MS;
    this.#outages = outages;
    this.logs = timeline.logsAt(beforeMs);
    for (const entry of entries.slice(0, timeline.countAt(beforeMs))) this.#readRole(entry);

    // The event that gave a server its role may be older than the recording, so take missing roles
    // from the picture.
    const picture = timeline.pictureAt(beforeMs);
    this.#picture = picture;
    for (const { sid, state, presence, disk } of serverViews(picture, timeline)) {
      if (this.#roles.has(sid)) continue;
      const first = entries.find(
        ({ record }) => Number(record.sid) === sid && record.event.topic !== 'room',
      )?.record.event;
      const isNew =
        first?.type === 'loaded'
          ? self === 0 || first.snapshot === null
          : first === undefined && picture.seats.has(sid) && disk === 'none';
      const absence = state !== null ? null : isNew ? 'notStarted' : ABSENCES[presence];
      const isServing = picture.seats.get(sid)?.serving === true;
      this.#roles.set(sid, { state, absence, isServing, leader: null });
    }
  }

  server(sid: number): ReplayServer {
    const role = this.#roles.get(sid) ?? UNKNOWN;
    const box = role.absence === null && !role.isServing ? this.#boxes.get(sid) : undefined;
    const hasBallots = box !== undefined && box.ballots.size > 0;
    return {
      ...role,
      sid,
      epoch: this.#picture.servers.get(sid)?.epoch ?? null,
      round: box?.round ?? null,
      votes: box?.votes ?? [],
      ballots: hasBallots ? box.ballots : null,
    };
  }

  connections(sids: readonly number[]): ReplayStep['connections'] {
    const running = sids.filter((sid) =>
      [null, 'frozen', 'silent'].includes(this.server(sid).absence),
    );
    return new Map(
      running.flatMap((low) =>
        running.flatMap((high) => {
          const open = low < high ? this.#picture.links.connectionsBetween(low, high) : null;
          return open === null ? [] : [[`${low},${high}`, open] as const];
        }),
      ),
    );
  }

  read(entry: Entry): void {
    const { event } = entry.record;
    if (event.topic !== 'room' || event.type === 'deed' || this.#outages.has(entry))
      this.#picture.read(entry.record);
    this.#readRole(entry);
    this.logs.read(entry.record);
  }

  #readRole(entry: Entry): void {
    const { event } = entry.record;
    const outage = this.#outages.get(entry);
    if (outage !== undefined) {
      this.#returned.delete(outage.sid);
      return this.#update(outage.sid, { absence: outage.absence });
    }
    if (event.type === 'presence' && event.state === 'here') this.#returned.add(Number(event.peer));
    if (event.type === 'notificationReceived' && this.#returned.has(Number(event.peer))) {
      // A vote from a server that has returned shows that it is running again, although its own events are missing.
      if (this.#roles.get(Number(event.peer))?.absence === 'closed')
        this.#update(Number(event.peer), UNKNOWN);
    }
    if (event.topic === 'room') return;
    const sid = Number(entry.record.sid);
    this.#boxes.set(sid, ballotBoxAfter(this.#boxes.get(sid) ?? EMPTY_BOX, entry.record));
    if (this.#roles.get(sid)?.absence === 'silent') this.#update(sid, { absence: null });
    const running = { ...UNKNOWN, absence: null };
    if (event.type === 'state') {
      const leader = 'vote' in event.cause ? Number(event.cause.vote.leader) : null;
      this.#update(sid, { ...running, state: event.state, leader });
    } else if (event.type === 'roundStarted') this.#update(sid, { ...running, state: 'LOOKING' });
    else if (event.type === 'established') {
      this.#update(sid, { absence: null, state: 'LEADING', isServing: true });
    } else if (event.type === 'upToDate') this.#update(sid, { absence: null, isServing: true });
    else if (event.type === 'serving') {
      this.#update(sid, event.serving ? { absence: null, isServing: true } : { isServing: false });
    }
  }

  #update(sid: number, change: Partial<Role>): void {
    this.#roles.set(sid, { ...(this.#roles.get(sid) ?? UNKNOWN), ...change });
  }
}
