/**
 * Tracks how client heartbeats reach the leader. A learner forwards them in its next PING reply, and an observer may
 * do so through a follower. The leader can only act on those that have reached it.
 */

import type { PacketEvent, ProbeRecord } from '../../src/core/ports/probe.ts';
import { classifyMessageEvent } from '../../src/events/model/timeline/messages.ts';
import type { SessionId, Sid } from '../../src/core/wire/ids.ts';
import { PacketType } from '../../src/core/wire/quorumPackets.ts';
import type { SimEnsemble } from '../../src/platform/sim/ensemble.ts';
import type { SessionTimes } from './sessionTimes.ts';

/** For each session, the send time of the last client message known to have arrived. */
type Heartbeats = ReadonlyMap<SessionId, number>;

export class HeartbeatTracker {
  readonly #ensemble: SimEnsemble;
  readonly #sessions: SessionTimes;
  /** Whether this server is in the latest epoch. */
  readonly #isCurrent: (sid: Sid) => boolean;
  /** By server, the heartbeats it has not forwarded yet. */
  readonly #heard = new Map<Sid, Map<SessionId, number>>();
  /** Keyed by the PING that carries them. */
  readonly #inFlight = new Map<string, Heartbeats>();
  /** When each server last changed its role, which discards its unforwarded heartbeats. */
  readonly #rolesSinceMs = new Map<Sid, number>();

  constructor(ensemble: SimEnsemble, sessions: SessionTimes, isCurrent: (sid: Sid) => boolean) {
    this.#ensemble = ensemble;
    this.#sessions = sessions;
    this.#isCurrent = isCurrent;
    ensemble.simulation.subscribe(['packet', 'peer'], (record) => this.#observe(record));
  }

  /** The server replied to a message that the session's client sent at `sentMs`. */
  heard(sid: Sid, session: SessionId, sentMs: number): void {
    if (sentMs < (this.#rolesSinceMs.get(sid) ?? 0)) return;
    if (this.#ensemble.status(sid)?.state === 'LEADING') {
      if (this.#isCurrent(sid)) this.#sessions.heard(session, sentMs);
      return;
    }
    const heartbeats = this.#heard.get(sid) ?? new Map<SessionId, number>();
    this.#heard.set(sid, heartbeats);
    heartbeats.set(session, Math.max(sentMs, heartbeats.get(session) ?? 0));
  }

  #observe(record: ProbeRecord): void {
    const { sid, event } = record;
    if (event.topic === 'packet' && event.packetType === PacketType.PING) {
      if (event.type === 'sent') this.#sent(record, event);
      else this.#received(record);
    } else if (event.topic === 'peer' && event.type === 'state') {
      this.#heard.delete(sid);
      this.#rolesSinceMs.set(sid, this.#ensemble.simulation.time.nowMs);
    }
  }

  #sent(record: ProbeRecord, { peer }: PacketEvent): void {
    const key = classifyMessageEvent(record)?.key;
    // Ignore a follower's pings to its observers, which travel away from the leader.
    if (key === undefined || !this.#ensemble.verifier.votingMembers.has(peer)) return;
    const heartbeats = this.#heard.get(record.sid);
    this.#heard.delete(record.sid);
    if (heartbeats === undefined) this.#inFlight.delete(key);
    else this.#inFlight.set(key, heartbeats);
  }

  #received(record: ProbeRecord): void {
    if (this.#inFlight.size === 0) return;
    const key = classifyMessageEvent(record)?.key;
    const heartbeats = key === undefined ? undefined : this.#inFlight.get(key);
    if (key === undefined || heartbeats === undefined) return;
    this.#inFlight.delete(key);
    for (const [session, sentMs] of heartbeats) this.heard(record.sid, session, sentMs);
  }
}
