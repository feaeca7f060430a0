/** The room server and the peer links of a simulated room. Each path delivers in order, or not at all. */

import type { Port } from '../../../src/core/ports/network.ts';
import type { SimClock, SimTime } from '../../../src/platform/sim/simClock.ts';
import type { SimRandom } from '../../../src/platform/sim/simRandom.ts';
import type { SignallingChannel } from '../../../src/room/membership/signalling/signalling.ts';
import type {
  RoomServerChannel,
  RoomServerHandler,
} from '../../../src/room/session/sessionWorld.ts';
import type { LinkKind, PeerLink, PeerLinkHandler } from '../../../src/room/transport/peerLink.ts';
import type { Pipe, PipeHandler } from '../../../src/room/transport/pipe.ts';
import { BURST_SECONDS, DEFAULT_RELAY_LIMITS } from '../../../src/roomServer/relayLimits.ts';

export interface Machine {
  readonly latencyMs: number;
  /** Added to the latency of its connection to the room server. */
  signallingDelayMs: number;
  /** Added to the latency of its peer links to other machines. Set it before they come up. */
  linkDelayMs?: number;
  /** Without signalling, existing peer links keep working. */
  connection: 'online' | 'noSignalling' | 'offline';
}

export interface Endpoint {
  readonly id: string;
  readonly clock: SimClock;
  readonly browser: Machine;
}

export class RoomNetwork {
  /** The messages for which a real room server would have disconnected their sender. */
  overLimitCount = 0;
  /** Whether new peer links carry the servers' events, which only pages need. */
  carriesEvents = false;
  readonly #time: SimTime;
  readonly #random: SimRandom;
  readonly #handlers = new Map<Endpoint, RoomServerHandler>();
  readonly #connected = new Set<Endpoint>();
  readonly #nearby = new Map<Endpoint, (sealed: Uint8Array) => void>();
  /** When the last message on each path through the room server arrives. */
  readonly #arrivals = new Map<string, number>();
  readonly #links = new Map<string, SimLink[]>();

  constructor(time: SimTime, random: SimRandom) {
    this.#time = time;
    this.#random = random;
  }

  nearby(tab: Endpoint, received: (sealed: Uint8Array) => void): SignallingChannel {
    this.#nearby.set(tab, received);
    return {
      kind: 'broadcast',
      close: () => void this.#nearby.delete(tab),
      send: (sealed, to) => {
        for (const [other, receive] of this.#nearby) {
          if (other === tab || other.browser !== tab.browser || (to ?? other.id) !== other.id)
            continue;
          other.clock.after(1, () => receive(sealed));
        }
      },
    };
  }

  roomServer(tab: Endpoint, handler: RoomServerHandler): RoomServerChannel {
    this.#handlers.set(tab, handler);
    this.#reconnect(tab);
    /** When the bytes sent so far are paid off at the allowed rate. */
    let paidMs = 0;
    return {
      kind: 'server',
      networkChanged: () => {},
      close: () => this.remove(tab),
      send: (sealed, to) => {
        const { nowMs } = this.#time;
        paidMs =
          Math.max(paidMs, nowMs) + (1_000 * sealed.length) / DEFAULT_RELAY_LIMITS.bytesPerSecond;
        if (paidMs > nowMs + 1_000 * BURST_SECONDS) this.overLimitCount++;
        if (this.#connected.has(tab))
          this.#relay(tab, to, (other) => other.received(sealed, () => {}));
      },
    };
  }

  #relay(from: Endpoint, to: string | null, deliver: (handler: RoomServerHandler) => void): void {
    for (const other of this.#connected) {
      if (other === from || (to ?? other.id) !== other.id) continue;
      const [path, { nowMs }] = [from.id + other.id, this.#time];
      const delayMs = [from.browser, other.browser].reduce(
        (sum, { latencyMs, signallingDelayMs }) => sum + latencyMs + signallingDelayMs,
        0,
      );
      // The gap keeps rounding errors from reordering messages.
      const arrivalMs = Math.max(nowMs + delayMs, (this.#arrivals.get(path) ?? 0) + 1e-6);
      this.#arrivals.set(path, arrivalMs);
      other.clock.after(arrivalMs - nowMs, () => {
        const handler = this.#handlers.get(other);
        if (handler !== undefined && this.#connected.has(other)) deliver(handler);
      });
    }
  }

  #reconnect(tab: Endpoint): void {
    tab.clock.after(tab.browser.latencyMs + this.#random.integer(1, 50), () => {
      const handler = this.#handlers.get(tab);
      if (handler === undefined || this.#connected.has(tab)) return;
      if (tab.browser.connection !== 'online') return handler.away('it does not answer');
      this.#connected.add(tab);
      handler.connected(this.#connected.size - 1);
    });
  }

  #disconnect(tab: Endpoint): void {
    if (this.#connected.delete(tab)) this.#relay(tab, null, (other) => other.left(tab.id));
  }

  setConnection(browser: Machine, connection: Machine['connection']): void {
    browser.connection = connection;
    for (const [tab, handler] of this.#handlers) {
      if (tab.browser !== browser) continue;
      if (connection === 'online') this.#reconnect(tab);
      else {
        this.#disconnect(tab);
        tab.clock.soon(() => handler.away('it does not answer'));
      }
    }
  }

  remove(tab: Endpoint): void {
    this.#disconnect(tab);
    this.#handlers.delete(tab);
    this.#nearby.delete(tab);
  }

  makeLink(tab: Endpoint, kind: LinkKind, id: string, opens: boolean, handler: PeerLinkHandler) {
    if (kind !== 'webrtc') return { refused: 'the simulation has only WebRTC' };
    const ends = this.#links.get(id) ?? [];
    this.#links.set(id, ends);
    const link = new SimLink(tab, ends, handler);
    link.carriesEvents = this.carriesEvents;
    ends.push(link);
    if (opens) this.#time.schedule(1, () => handler.signal('{"type":"offer"}'), tab.clock);
    return link;
  }
}

/** How long a browser takes to give up on a connection whose packets are lost. */
const ICE_FAILURE_MS = 6_000;

class SimLink implements PeerLink {
  readonly kind = 'webrtc';
  readonly begun = true;
  carriesEvents = false;
  readonly movable = new Map<number, never>();
  readonly #tab: Endpoint;
  readonly #ends: readonly SimLink[];
  readonly #handler: PeerLinkHandler;
  readonly #pipes = new Map<object, PipeHandler>();
  #isOpen = true;
  #isBroken = false;

  constructor(tab: Endpoint, ends: readonly SimLink[], handler: PeerLinkHandler) {
    this.#tab = tab;
    this.#ends = ends;
    this.#handler = handler;
  }

  get pipeCount(): number {
    return this.#pipes.size;
  }

  open(port: Port, handler: PipeHandler): Pipe {
    const key = {};
    this.#pipes.set(key, handler);
    this.#send((other) => other.#pipes.set(key, other.#handler.incoming(port, other.#pipe(key))));
    return this.#pipe(key);
  }

  #pipe(key: object): Pipe {
    return {
      send: (message) => this.#send((other) => other.#pipes.get(key)?.message(message)),
      close: () => {
        this.#pipes.delete(key);
        this.#send((other) => other.#endPipe(key));
      },
    };
  }

  #endPipe(key: object): void {
    const handler = this.#pipes.get(key);
    this.#pipes.delete(key);
    handler?.closed('the connection was closed');
  }

  sendControl(text: string): void {
    this.#send((other) => other.#handler.control(text));
  }

  sendEvents(text: string): boolean {
    if (this.carriesEvents) this.#send((other) => other.#handler.events(text));
    return this.carriesEvents;
  }

  closeEvents(): void {}

  signal(data: string): void {
    if (data.includes('offer')) return this.#handler.signal('{"type":"answer"}');
    this.#send((other) => other.#handler.up());
    if (!this.#isBroken) this.#handler.up();
  }

  close(): void {
    this.#send((other) => other.#fail());
    this.#end();
  }

  #end(): void {
    this.#isOpen = false;
    for (const key of this.#pipes.keys()) this.#endPipe(key);
  }

  #fail(): void {
    if (!this.#isOpen) return;
    this.#end();
    this.#handler.closed('the link has ended');
  }

  #send(deliver: (other: SimLink) => void): void {
    const other = this.#ends.find((end) => end !== this);
    if (other === undefined || !this.#isOpen || this.#isBroken) return;
    const [from, to] = [this.#tab.browser, other.#tab.browser];
    const isCut = from !== to && (from.connection === 'offline' || to.connection === 'offline');
    if (isCut || !other.#tab.clock.alive) {
      for (const end of this.#ends) {
        end.#isBroken = true;
        end.#tab.clock.after(ICE_FAILURE_MS, () => end.#fail());
      }
      return;
    }
    other.#tab.clock.after(
      from === to ? 1 : 5 + (from.linkDelayMs ?? 0) + (to.linkDelayMs ?? 0),
      () => other.#isOpen && deliver(other),
    );
  }
}
