/** What a room session needs from its platform, and what it reports to it. Interfaces only. */

import type { Clock } from '../../core/ports/clock.ts';
import type { Port } from '../../core/ports/network.ts';
import type { RoomEvent } from '../../core/ports/probe.ts';
import type { Random } from '../../core/ports/random.ts';
import type { Device } from '../membership/devices.ts';
import type { SeatLock } from '../membership/seats/claimSeat.ts';
import type { RoomMemory } from '../membership/seats/memory.ts';
import type { TabId } from '../membership/signalling/messages.ts';
import type { RosterEntry } from '../membership/seats/roster.ts';
import type { SeatDisks } from '../membership/seats/seatDisks.ts';
import type { WaitReason } from '../membership/seats/seating.ts';
import type { SignallingChannel } from '../membership/signalling/signalling.ts';
import type { Pipe, PipeHandler } from '../transport/pipe.ts';
import type { LinkManagerWorld } from './linkManager.ts';
import type { SharedSockets } from '../transport/sharedSockets.ts';

export interface RoomServerHandler {
  /**
   * Calls `identified` if the message was encrypted with this room's key. That call must come
   * before any reply. Otherwise the reply would be broadcast, and the room server does not pass
   * broadcasts to clients.
   */
  received(sealed: Uint8Array, identified: (sender: TabId) => void): void;
  /** Connected to the room server, which has `peerCount` other connections in this room. */
  connected(peerCount: number): void;
  /** The room server is unreachable. Reconnection is automatic. */
  away(reason: string): void;
  /** A tab has disconnected from the room server. */
  left(tab: TabId): void;
}

export interface RoomServerChannel extends SignallingChannel {
  networkChanged(): void;
  /** Checks the connection at once, and keeps it if it works. */
  pageShown(): void;
  /** The relay sockets that share this connection. */
  readonly shared?: SharedSockets;
}

/** What was stored about the room on earlier visits. */
export interface SessionMemory extends RoomMemory {
  /**
   * The room was previously joined with another key, so the stored disks do not belong to this
   * invite link.
   */
  readonly knowsAnotherKey: boolean;
  /** This browser or data directory had data of the room before this tab joined. */
  readonly knewRoom: boolean;
}

/** Tracks which seats are taken in this browser or process, and which of its tabs are alive. */
export interface RoomLocks {
  /** False if the browser has no Web Locks. Taken seats are then known only from other tabs' replies. */
  readonly areReal: boolean;
  /** Returns null if another local tab holds the seat. `shouldWait` gives a reloading page time to release it. */
  seat(sid: number, shouldWait: boolean): Promise<SeatLock | null>;
  /** Calls `gone` when that tab closes or crashes. Returns a function that stops watching. */
  watch(tab: TabId, gone: () => void): () => void;
}

/** What a session needs from its platform: a browser or Node. */
export interface SessionWorld {
  readonly clock: Clock;
  readonly random: Random;
  readonly memory: SessionMemory;
  readonly locks: RoomLocks;
  readonly makeLink: LinkManagerWorld['makeLink'];
  readonly disks: SeatDisks;
  /** The member only watches, and never takes a seat. */
  readonly isViewer?: boolean;
  /** The device name that other browsers show on this member's card. */
  readonly device?: Device | undefined;
  /** Opens the signalling channel to the other tabs of this browser. */
  nearby(received: (sealed: Uint8Array) => void): SignallingChannel;
  /** Opens the signalling channel to the room server. Null if there is none. */
  readonly roomServer:
    | ((handler: RoomServerHandler, suffix?: '/hub' | '/viewer') => RoomServerChannel)
    | null;
}

export interface RoomSessionHandler {
  event(event: RoomEvent): void;
  /** Something about the members changed. */
  changed(): void;
  /** `from` is the caller's sid, or negative if it has no seat. */
  incoming(from: number, port: Port, pipe: Pipe): PipeHandler;
  /** Whether our server may still write to its disk. */
  ownsDisk(): Promise<boolean>;
  /**
   * This tab has lost its seat. Either another disk or another tab of this browser has the seat, or
   * the browser has switched to another copy of the room.
   */
  unseated(): void;
  /** Called repeatedly while this tab waits for a seat. */
  waiting?(reason: WaitReason): void;
  /** A message on that tab's event stream. */
  events(tab: TabId, sid: number, text: string): void;
  /** A message for `RoomControl`. */
  control(member: RosterEntry, text: string): void;
  /** A link to that tab is up (again). */
  linkUp(tab: TabId, sid: number): void;
  /** That tab has left the roster. If it was only cut off, it can come back. */
  tabGone(tab: TabId): void;
}
