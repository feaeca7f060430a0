/**
 * Admission control for the room server. It limits the number of rooms and sockets, and lets one
 * address use at most half of each, so that no single client can fill the server. Half is enough
 * for an audience behind one NAT address.
 */

import type { RelayLimits } from './relayLimits.ts';

type AdmissionLimits = Pick<
  RelayLimits,
  'maxRoomCount' | 'maxConnectionsPerRoom' | 'maxClientsPerRoom' | 'maxConnectionCount'
>;

interface OpenRoom {
  /** The address of the tab that opened the room. */
  readonly opener: string;
  readonly openedAtMs: number;
  count: number;
  /** How many of the connections have no seat. */
  clientCount: number;
  peakCount: number;
}

interface AddressUsage {
  connections: number;
  rooms: number;
}

/** The fraction of each limit that one address may use. */
export const ADDRESS_SHARE = 1 / 2;

export class RoomAdmission {
  readonly #limits: AdmissionLimits;
  readonly #rooms = new Map<string, OpenRoom>();
  readonly #usage = new Map<string, AddressUsage>();
  #connectionCount = 0;

  constructor(limits: AdmissionLimits) {
    this.#limits = limits;
  }

  get roomCount(): number {
    return this.#rooms.size;
  }

  get connectionCount(): number {
    return this.#connectionCount;
  }

  /**
   * Returns null if the tab may enter. Otherwise returns a user-facing reason that fits in a
   * WebSocket close frame.
   */
  refusal(room: string, address: string, isClient = false): string | null {
    const { maxRoomCount, maxConnectionsPerRoom, maxClientsPerRoom, maxConnectionCount } =
      this.#limits;
    const open = this.#rooms.get(room);
    const usage = this.#usage.get(address) ?? { connections: 0, rooms: 0 };
    const shareOf = (all: number): number => Math.max(1, Math.floor(all * ADDRESS_SHARE));
    const { count = 0, clientCount = 0 } = open ?? {};
    if (isClient && clientCount >= maxClientsPerRoom) {
      return `this room is full (limit: ${maxClientsPerRoom} in the audience)`;
    }
    if (!isClient && count - clientCount >= maxConnectionsPerRoom) {
      return `this room is full (limit: ${maxConnectionsPerRoom} tabs); see --max-tabs-per-room`;
    }
    if (this.#connectionCount >= maxConnectionCount)
      return 'this server has reached its limit of tabs; see --max-tabs';
    if (usage.connections >= shareOf(maxConnectionCount))
      return `${SHARE_USED} tabs; see --max-tabs and --behind-proxy`;
    if (open !== undefined) return null;
    if (this.#rooms.size >= maxRoomCount)
      return 'this server has reached its limit of rooms; see --max-rooms';
    return usage.rooms >= shareOf(maxRoomCount)
      ? `${SHARE_USED} rooms; see --max-rooms and --behind-proxy`
      : null;
  }

  /** Records a new connection and returns whether it opened the room. */
  enter(room: string, address: string, isClient = false): boolean {
    const known = this.#rooms.get(room);
    const open = known ?? {
      opener: address,
      openedAtMs: performance.now(),
      count: 0,
      clientCount: 0,
      peakCount: 0,
    };
    this.#rooms.set(room, open);
    open.count++;
    if (isClient) open.clientCount++;
    open.peakCount = Math.max(open.peakCount, open.count);
    this.#connectionCount++;
    this.#addUsage(address, 1, 0);
    if (known === undefined) this.#addUsage(address, 0, 1);
    return known === undefined;
  }

  /** Records a closed connection. Returns the room if it is now empty, and null otherwise. */
  leave(room: string, address: string, isClient = false): Readonly<OpenRoom> | null {
    const open = this.#rooms.get(room);
    if (open === undefined) return null;
    open.count--;
    if (isClient) open.clientCount--;
    this.#connectionCount--;
    this.#addUsage(address, -1, 0);
    if (open.count > 0) return null;
    this.#rooms.delete(room);
    this.#addUsage(open.opener, 0, -1);
    return open;
  }

  #addUsage(address: string, connections: number, rooms: number): void {
    const usage = this.#usage.get(address) ?? { connections: 0, rooms: 0 };
    usage.connections += connections;
    usage.rooms += rooms;
    if (usage.connections === 0 && usage.rooms === 0) this.#usage.delete(address);
    else this.#usage.set(address, usage);
  }
}

const SHARE_USED = 'your address already has half of this server’s';
