/** The network in an `EnsemblePicture`: peer links, held messages, and the servers' connections. Pure. */

import type { ProbeRecord, RoomEvent } from '../../../core/ports/probe.ts';
import { getLinkDelayMs } from '../../../faults/faultState.ts';
import type { OpenConnection } from '../../../core/ports/serverOutline.ts';
import {
  connectionsAfter,
  type ConnectionState,
  findConnectionState,
  type PeerConnections,
  withoutOpener,
} from './peerConnections.ts';
import { findHalt } from '../../recording/recordedFaults.ts';
import type { EnsemblePicture } from './ensemblePicture.ts';

export interface LinkPicture {
  readonly state: 'connecting' | 'up' | 'silent' | 'down';
  readonly via: 'webrtc' | 'broadcast' | null;
  /** True if the link is relayed through the room server. `via` is then null. */
  readonly relayed?: boolean;
  readonly reason: string;
}

/** A slowed or held direction of a link in the lab. */
interface Cable {
  readonly state: 'slow' | 'held';
  readonly sinceMs: number;
}

export type Presence = Extract<RoomEvent, { type: 'presence' }>;

export class PictureLinks {
  readonly #picture: EnsemblePicture;
  #links = new Map<string, LinkPicture>();
  /** Keyed by direction, as `from>to`. */
  #cables = new Map<string, Cable>();
  #connections: PeerConnections = new Map();
  /**
   * The servers whose start is among the events. Their events therefore show every connection that
   * they have opened.
   */
  #seenFromStart: readonly number[] = [];

  constructor(picture: EnsemblePicture) {
    this.#picture = picture;
  }

  copyFrom(other: PictureLinks): void {
    this.#links = new Map(other.#links);
    this.#cables = new Map(other.#cables);
    this.#connections = other.#connections;
    this.#seenFromStart = other.#seenFromStart;
  }

  readConnection(record: ProbeRecord): void {
    this.#connections = connectionsAfter(this.#connections, record);
  }

  readLink(sid: number, peer: number, { state, via, relayed = false, reason }: LinkPicture): void {
    this.#links.set(linkKey(sid, peer), { state, via, relayed, reason });
  }

  readCable(from: number, to: number, state: Cable['state'] | 'open', sinceMs: number): void {
    if (state === 'open') this.#cables.delete(`${from}>${to}`);
    else this.#cables.set(`${from}>${to}`, { state, sinceMs });
  }

  /**
   * Discards the messages queued in each direction whose key starts with `directions`. For example, `2>` matches
   * everything that server 2 sends.
   */
  dropQueuedMessages(directions: string, nowMs: number): void {
    for (const [direction, { state }] of this.#cables) {
      if (direction.startsWith(directions)) this.#cables.set(direction, { state, sinceMs: nowMs });
    }
  }

  started(sid: number): void {
    if (!this.#seenFromStart.includes(sid)) this.#seenFromStart = [...this.#seenFromStart, sid];
  }

  ended(sid: number): void {
    this.#connections = withoutOpener(this.#connections, sid);
  }

  /**
   * Call when the events of these servers no longer arrive. Their connections can then no longer be
   * derived from events.
   */
  unlinked(sids: ReadonlySet<number>): void {
    this.#seenFromStart = this.#seenFromStart.filter((sid) => !sids.has(sid));
  }

  isLinked(sid: number): boolean {
    return [...this.#links].some(
      ([key, { state }]) =>
        key.split('-').includes(`${sid}`) && (state === 'up' || state === 'silent'),
    );
  }

  /**
   * Whether server `by` reports silence on a peer link that is still open. The keep-alive is then late, but the peer is
   * not lost yet.
   */
  isLateKeepAlive(by: number, { peer, state, byHand }: Presence): boolean {
    return (
      state === 'silent' &&
      byHand === undefined &&
      this.between(by, Number(peer))?.state === 'silent'
    );
  }

  between(one: number, other: number): LinkPicture | null {
    if (this.#picture.isLab) return this.#cablesBetween(one, other);
    const recorded = this.#links.get(linkKey(one, other)) ?? null;
    const reported = this.#picture.reports?.linkBetween(one, other) ?? null;
    if (reported !== null) return { ...reported, reason: recorded?.reason ?? '' };
    // If this tab hears neither server, their link may have recovered without this tab receiving an
    // event. So report a link that was not up as unknown.
    const isOutdated =
      this.#picture.isLastKnown(one) &&
      this.#picture.isLastKnown(other) &&
      recorded?.state !== 'up';
    return isOutdated ? null : recorded;
  }

  /** Returns the state of the last connection that `opener` made to that port of `acceptor`, or null if none is known. */
  connection(
    port: OpenConnection['port'],
    opener: number,
    acceptor: number,
  ): ConnectionState | null {
    const [own, other] = [
      this.#picture.seats.get(opener)?.outline,
      this.#picture.seats.get(acceptor)?.outline,
    ];
    // Use the acceptor's report if the opener's is not current. For example, a frozen opener does
    // not notice that the other end has closed the connection.
    const asksAcceptor =
      !this.#isReporting(opener) && this.#isReporting(acceptor) && other !== undefined;
    const report = asksAcceptor ? { ...other, connectionsAtMs: Infinity } : own;
    return findConnectionState(this.#connections, { port, opener, acceptor }, report);
  }

  /** The open election and quorum connections between two servers. Null if they are not known. */
  connectionsBetween(one: number, other: number): readonly OpenConnection[] | null {
    const ends = [one, other];
    const isDown = (sid: number): boolean =>
      !this.#picture.servers.has(sid) && (this.#picture.seats.get(sid)?.state ?? null) === null;
    // The connections are unknown for text logs, which mention only some of them.
    if (this.#picture.self === 0 && !this.#picture.isLab) return null;
    if (ends.some(isDown)) return [];
    const isKnown =
      this.#picture.isLab ||
      ends.every((sid) => this.#isReporting(sid)) ||
      ends.some(
        (sid) => this.#isReporting(sid) && this.#picture.seats.get(sid)?.outline !== undefined,
      );
    if (!isKnown) return null;
    return (['election', 'quorum'] as const)
      .flatMap((port) => [
        { port, opener: one, acceptor: other },
        { port, opener: other, acceptor: one },
      ])
      .filter(({ port, opener, acceptor }) => this.connection(port, opener, acceptor) === 'open');
  }

  /**
   * Whether the picture has a complete and current list of the connections that this server has
   * opened.
   */
  #isReporting(sid: number): boolean {
    if (this.#picture.isLastKnown(sid) || findHalt(this.#picture.faults, sid) !== null)
      return false;
    return this.#picture.seats.get(sid)?.outline !== undefined || this.#seenFromStart.includes(sid);
  }

  /** Returns the state of one direction of a link, as far as injected faults affect it. */
  cable(from: number, to: number): 'open' | 'slow' | 'held' {
    const delayMs = getLinkDelayMs({ servers: [], active: this.#picture.faults }, from, to);
    if (delayMs === null) return this.#cables.get(`${from}>${to}`)?.state ?? 'open';
    return delayMs === Infinity ? 'held' : 'slow';
  }

  /** Returns the time since which messages in that direction have been queued, or null if it is not held. */
  heldSinceMs(from: number, to: number): number | null {
    const cable = this.#cables.get(`${from}>${to}`);
    return cable?.state === 'held' ? cable.sinceMs : null;
  }

  /** The earliest `heldSinceMs` of all directions, or null if none is held. */
  get firstHeldMs(): number | null {
    const held = [...this.#cables.values()].filter(({ state }) => state === 'held');
    return held.length === 0 ? null : Math.min(...held.map(({ sinceMs }) => sinceMs));
  }

  #cablesBetween(one: number, other: number): LinkPicture {
    const heldCount = [this.cable(one, other), this.cable(other, one)].filter(
      (state) => state === 'held',
    ).length;
    const state = heldCount === 2 ? 'down' : heldCount === 1 ? 'silent' : 'up';
    return { state, via: null, reason: '' };
  }
}

const linkKey = (one: number, other: number): string =>
  `${Math.min(one, other)}-${Math.max(one, other)}`;
