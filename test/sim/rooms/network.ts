/** The room server and the peer links of a simulated room. Each path delivers in order, or not at all. */

import {
  BroadcastLink,
  type LinkChannel,
} from '../../../src/platform/browser/net/broadcastLink.ts';
import type { SimClock, SimTime } from '../../../src/platform/sim/simClock.ts';
import type { SimRandom } from '../../../src/platform/sim/simRandom.ts';
import type { SignallingChannel } from '../../../src/room/membership/signalling/signalling.ts';
import type {
  RoomServerChannel,
  RoomServerHandler,
} from '../../../src/room/session/sessionWorld.ts';
import { WebSocketSignalling } from '../../../src/room/session/webSocketSignalling.ts';
import type {
  LinkKind,
  PeerLink,
  PeerLinkHandler,
  RefusedLink,
} from '../../../src/room/transport/peerLink.ts';
import { RelayLink } from '../../../src/room/transport/relayLink.ts';
import { BURST_SECONDS, DEFAULT_RELAY_LIMITS } from '../../../src/roomServer/relayLimits.ts';
import { SimRelay } from './relay.ts';
import type { SimSignallingServer } from './signallingServer.ts';
import { SimWebRtcLink } from './webRtcLink.ts';
import { Wire } from './wire.ts';

const RELAY_KEY: Uint8Array = new Uint8Array(16);
const FIRST_RETRANSMISSION_MS = 200;

/** The sender doubles its timeout after each loss. So a gap of 2 s delays a packet by 3 s, and one of 3 to 6 s by 6.2 s. */
function findRetransmissionDelayMs(gapMs: number): number {
  let delayMs = 0;
  while (delayMs <= gapMs) delayMs = 2 * delayMs + FIRST_RETRANSMISSION_MS;
  return delayMs;
}

export interface Machine {
  readonly latencyMs: number;
  /** Added to the latency of its connection to the room server. */
  signallingDelayMs: number;
  /** Added to the latency of its peer links to other machines. Set it before they come up. */
  linkDelayMs?: number;
  /** New WebRTC connections fail, so its tabs fall back to the relay or a BroadcastChannel. */
  blocksWebRtc: boolean;
  /**
   * Without signalling, the room server is out of reach. Existing peer links keep working unless they are relayed.
   * Offline, WebRTC fails even between its own tabs.
   */
  connection: 'online' | 'noSignalling' | 'offline';
}

export interface Endpoint {
  readonly id: string;
  readonly clock: SimClock;
  readonly browser: Machine;
  readonly isViewer?: boolean;
}

/** What a tab receives. `sockets` has only what arrives on the sockets that the tab has opened. */
export type Traffic = 'signalling' | 'keepAlive' | 'events' | 'sockets';

export class RoomNetwork {
  /** The messages for which a real room server would have disconnected their sender. */
  overLimitCount = 0;
  /** Whether new peer links carry the servers' events, which only pages need. */
  carriesEvents = false;
  /** Whether there are relayed links and BroadcastChannels too, as in every search. An offline browser always has the latter. */
  hasFallbacks = false;
  /** If set before the first tab opens, signalling uses the real client on simulated WebSockets, which is slower. */
  signallingServer: SimSignallingServer | null = null;
  /** When the last tab reconnects after the room server's latest restart. */
  restartedAtMs = 0;
  /** Gets each message that a tab receives from the room server or a peer link. */
  onReceived: ((tab: Endpoint, traffic: Traffic, message: string | Uint8Array) => void) | undefined;
  readonly #time: SimTime;
  readonly #random: SimRandom;
  readonly #handlers = new Map<Endpoint, RoomServerHandler>();
  readonly #connected = new Set<Endpoint>();
  readonly #nearby = new Map<Endpoint, (sealed: Uint8Array) => void>();
  /** The signalling paths between each two tabs. */
  readonly #paths = new Map<string, Wire>();
  readonly #streams = new SimRelay();
  readonly #offers = new Map<string, { tab: Endpoint; link: SimWebRtcLink }>();
  readonly #channels = new Map<string, Map<Endpoint, LinkChannel>>();
  readonly #gapEndsMs = new Map<Machine, number>();
  #isServerUp = true;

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

  roomServer(tab: Endpoint, handler: RoomServerHandler, isClient = false): RoomServerChannel {
    const { signallingServer } = this;
    if (signallingServer !== null) {
      const { browser, clock } = tab;
      const makeWire = () =>
        this.#makeWire([browser], () => browser.latencyMs + browser.signallingDelayMs);
      const openSocket = () =>
        signallingServer.open(tab, isClient || tab.isViewer === true, makeWire);
      return new WebSocketSignalling(openSocket, clock, handler);
    }
    this.#handlers.set(tab, {
      ...handler,
      received: (sealed, identified) => {
        this.onReceived?.(tab, 'signalling', sealed);
        handler.received(sealed, identified);
      },
    });
    this.#reconnect(tab);
    /** When the bytes sent so far are paid off at the allowed rate. */
    let paidMs = 0;
    return {
      kind: 'server',
      networkChanged: () => {},
      pageShown: () => {},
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
      if (other === from || (to ?? other.id) !== other.id || (from.isViewer && other.isViewer))
        continue;
      const [a, b] = [from.browser, other.browser];
      const path =
        this.#paths.get(from.id + other.id) ??
        this.#makeWire(
          [a, b],
          () => a.latencyMs + a.signallingDelayMs + b.latencyMs + b.signallingDelayMs,
        );
      this.#paths.set(from.id + other.id, path);
      path.carry(() => {
        const handler = this.#handlers.get(other);
        if (handler !== undefined && this.#connected.has(other)) deliver(handler);
      }, other.clock);
    }
  }

  #reconnect(tab: Endpoint): void {
    tab.clock.after(tab.browser.latencyMs + this.#random.integer(1, 50), () => {
      const handler = this.#handlers.get(tab);
      if (handler === undefined || this.#connected.has(tab)) return;
      if (!this.#reachesServer(tab)) return handler.away('it does not answer');
      this.#connected.add(tab);
      handler.connected(
        [...this.#connected].filter((other) => other !== tab && !other.isViewer).length,
      );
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
        if (connection === 'offline') this.#streams.silence(tab.clock);
        else this.#streams.disconnect(tab.clock);
        this.#disconnect(tab);
        tab.clock.soon(() => handler.away('it does not answer'));
      }
    }
  }

  /** Ends a page's relayed links without telling it. Its WebRTC links break while its browser is offline. */
  silenceRelay(clock: SimClock): void {
    this.#streams.silence(clock);
  }

  /** A gap in its Wi-Fi. TCP and SCTP retransmit, so everything arrives some time after it. */
  interrupt(browser: Machine, durationMs: number): void {
    const endMs = Math.max(this.#gapEndsMs.get(browser) ?? 0, this.#time.nowMs + durationMs);
    this.#gapEndsMs.set(browser, endMs);
  }

  /** All its connections close, so nobody is told that another tab has left. Tabs return one by one. */
  restartRoomServer(downMs: number): void {
    if (!this.#isServerUp) return;
    this.#isServerUp = false;
    this.restartedAtMs = Math.max(this.restartedAtMs, this.#time.nowMs + 2 * downMs);
    this.#connected.clear();
    this.#streams.disconnect();
    for (const [tab, handler] of this.#handlers)
      tab.clock.soon(() => handler.away('it cannot be reached'));
    this.#time.schedule(downMs, () => {
      this.#isServerUp = true;
      // A tab's backoff has grown to about the length of the outage.
      for (const tab of this.#handlers.keys())
        tab.clock.after(this.#random.between(0, downMs), () => this.#reconnect(tab));
    });
  }

  remove(tab: Endpoint): void {
    // Its last messages arrive before its WebSockets close.
    this.#makeWire([tab.browser], () => tab.browser.latencyMs + 1).carry(() =>
      this.#streams.disconnect(tab.clock),
    );
    this.#disconnect(tab);
    this.#handlers.delete(tab);
    this.#nearby.delete(tab);
  }

  makeLink(
    tab: Endpoint,
    kind: LinkKind,
    id: string,
    opens: boolean,
    handler: PeerLinkHandler,
    relayKey = RELAY_KEY,
  ): PeerLink | RefusedLink {
    const isOnlyWay = kind === 'broadcast' && tab.browser.connection === 'offline';
    if (kind !== 'webrtc' && !this.hasFallbacks && !isOnlyWay)
      return { refused: 'this room has only WebRTC' };
    const link = this.#makeLink(tab, kind, id, opens, relayKey, {
      ...handler,
      control: (text) => {
        this.onReceived?.(tab, 'keepAlive', text);
        handler.control(text);
      },
      events: (text) => {
        this.onReceived?.(tab, 'events', text);
        handler.events(text);
      },
    });
    if (!this.carriesEvents) link.closeEvents();
    if (this.onReceived === undefined) return link;
    const open = link.open.bind(link);
    link.open = (purpose, pipeHandler) =>
      open(purpose, {
        ...pipeHandler,
        message: (message) => {
          this.onReceived?.(tab, 'sockets', message);
          pipeHandler.message(message);
        },
      });
    return link;
  }

  #makeLink(
    tab: Endpoint,
    kind: LinkKind,
    id: string,
    opens: boolean,
    key: Uint8Array,
    handler: PeerLinkHandler,
  ): PeerLink {
    const { browser, clock } = tab;
    if (kind === 'broadcast')
      return new BroadcastLink(id, opens, handler, (name) => this.#openChannel(tab, name));
    if (kind === 'relay') {
      const makeWire = () =>
        this.#makeWire([browser], () => browser.latencyMs + (browser.linkDelayMs ?? 0));
      const open = this.#streams.opener(clock, makeWire, () => this.#reachesServer(tab));
      return new RelayLink({ id, key, random: this.#random }, opens, open, handler);
    }
    const link = new SimWebRtcLink(clock, opens, handler);
    const offer = this.#offers.get(id);
    if (offer === undefined) this.#offers.set(id, { tab, link });
    else if (!browser.blocksWebRtc && !offer.tab.browser.blocksWebRtc) {
      const crossed = browser === offer.tab.browser ? [] : [browser, offer.tab.browser];
      const delayMs = () => crossed.reduce((sum, { linkDelayMs = 0 }) => sum + 2 + linkDelayMs, 1);
      link.pair(offer.link, () => ({
        wire: this.#makeWire(crossed, delayMs),
        isCut: () =>
          [browser, offer.tab.browser].some(({ connection }) => connection === 'offline'),
      }));
    }
    return link;
  }

  #openChannel(tab: Endpoint, name: string): LinkChannel {
    const ends = this.#channels.get(name) ?? new Map<Endpoint, LinkChannel>();
    const channel: LinkChannel = {
      onmessage: null,
      close: () => void ends.delete(tab),
      postMessage: (data) => {
        // Chromium drops the messages for a paused page.
        for (const other of ends.keys()) {
          if (other === tab || !other.clock.running) continue;
          other.clock.after(1, () =>
            ends.get(other)?.onmessage?.(new MessageEvent('message', { data })),
          );
        }
      },
    };
    this.#channels.set(name, ends.set(tab, channel));
    return channel;
  }

  #reachesServer({ browser }: Endpoint): boolean {
    return this.#isServerUp && browser.connection === 'online';
  }

  /** A wire that crosses the networks of these machines, and retransmits what is lost in their gaps. */
  #makeWire(crossed: readonly Machine[], latencyMs: () => number): Wire {
    let resumesMs = 0;
    return new Wire(this.#time, () => {
      const { nowMs } = this.#time;
      const gapEndMs = Math.max(0, ...crossed.map((machine) => this.#gapEndsMs.get(machine) ?? 0));
      if (gapEndMs > Math.max(nowMs, resumesMs))
        resumesMs = nowMs + findRetransmissionDelayMs(gapEndMs - nowMs);
      return Math.max(0, resumesMs - nowMs) + latencyMs();
    });
  }
}
