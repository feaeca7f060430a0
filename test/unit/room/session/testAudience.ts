/**
 * An audience in memory under virtual time: servers of a room, members without a seat, the room server between them, and links
 * that come up after a moment.
 */

import type {
  RoomServerChannel,
  RoomServerHandler,
} from '../../../../src/room/session/sessionWorld.ts';
import { RoomSession } from '../../../../src/room/session/roomSession.ts';
import type {
  LinkKind,
  PeerLink,
  PeerLinkHandler,
} from '../../../../src/room/transport/peerLink.ts';
import type { Pipe } from '../../../../src/room/transport/pipe.ts';
import { PipeNetwork } from '../../../../src/room/transport/pipeNetwork.ts';
import { ANY_SERVER } from '../../../../src/room/membership/seats/seats.ts';
import { RoomClient } from '../../../../src/room/session/roomClient.ts';
import type { Connection, Port } from '../../../../src/core/ports/network.ts';
import type { RoomEvent } from '../../../../src/core/ports/probe.ts';
import type { Random } from '../../../../src/core/ports/random.ts';
import type { ServerReport, TabId } from '../../../../src/room/membership/signalling/messages.ts';
import type { RoomLink } from '../../../../src/room/membership/invites/roomLink.ts';
import { Sealer } from '../../../../src/room/membership/signalling/sealing.ts';
import { newId } from '../../../../src/room/membership/signalling/signalling.ts';
import { SharedSockets } from '../../../../src/room/transport/sharedSockets.ts';
import { SharedRelay } from '../../../../src/roomServer/sharedRelay.ts';
import { SimClock, SimTime } from '../../../../src/platform/sim/simClock.ts';
import { TestBrowser, testRandom } from '../membership/testWorld.ts';
import { SimRelay } from '../../../sim/rooms/relay.ts';
import { Wire } from '../../../sim/rooms/wire.ts';
import { SimWebRtcLink } from '../../../sim/rooms/webRtcLink.ts';
import { RelayLink } from '../../../../src/room/transport/relayLink.ts';
// Loaded in advance: virtual time does not wait for files.
import '../../../../src/room/membership/seats/refusals.ts';
import { reportWith } from '../memberStates.ts';

const TICK_MS = 500;
const SIGNAL_MS = 5;
const REDIAL_MS = 100;

export class TestAudience {
  readonly time = new SimTime();
  readonly random: Random;
  readonly relay = new TestRelay(this.time);
  readonly links = new Map<string, PeerLink[]>();
  readonly #streams = new SimRelay();
  /** How long the relay needs to connect two members when WebRTC fails; null: WebRTC works. */
  relayMs: number | null = null;
  readonly link: RoomLink;

  constructor(seed = 1) {
    this.random = testRandom(seed);
    this.link = {
      room: 'hall',
      servers: 3,
      key: this.random.bytes(16),
      secret: null,
      sid: null,
      observer: false,
      audience: false,
    };
  }

  /** Lets promises resolve between the steps. */
  async run(durationMs: number, stepMs = 1): Promise<void> {
    for (let ms = 0; ms < durationMs; ms += stepMs) {
      this.time.runFor(stepMs);
      await new Promise(setImmediate);
    }
  }

  async open(sid: number): Promise<TestServer> {
    const server = new TestServer(this, sid);
    const joined = server.session.join({ sid: null, observer: false, lastSid: sid });
    await this.run(1_500);
    const result = await joined;
    if (result.kind !== 'seated') throw new Error(result.reason);
    server.serve(true);
    return server;
  }

  makeLink(kind: LinkKind, id: string, opens: boolean, handler: PeerLinkHandler): PeerLink {
    const ends = this.links.get(id) ?? [];
    this.links.set(id, ends);
    const { time, random, relayMs } = this;
    const clock = new SimClock(time);
    const upAtMs = time.nowMs + (relayMs ?? 0);
    const makeWire = () => new Wire(time, () => Math.max(1, upAtMs - time.nowMs));
    const open = this.#streams.opener(clock, makeWire, () => relayMs !== null);
    const link =
      kind === 'relay'
        ? new RelayLink({ id, key: this.link.key, random }, opens, open, handler)
        : new SimWebRtcLink(clock, opens, handler);
    const [other] = ends;
    if (relayMs === null && link instanceof SimWebRtcLink && other instanceof SimWebRtcLink)
      link.pair(other, () => ({ wire: new Wire(time, () => 1), isCut: () => false }));
    ends.push(link);
    return link;
  }
}

/** Follows the rules of `signallingRelay.ts`, and counts messages. */
class TestRelay {
  readonly #time: SimTime;
  readonly #tabs = new Map<TabId, RoomServerHandler>();
  readonly #clients = new Map<TabId, RoomServerHandler>();
  /** How long a message takes. */
  signalMs = SIGNAL_MS;
  /** Tabs connect no earlier than this. */
  upAtMs = 0;
  /** Tabs that read nothing before a time, like a busy page. */
  readonly busyUntilMs = new Map<TabId, number>();
  deliveredCount = 0;
  toClientsCount = 0;
  /** Without this, the shared relay is down. */
  sharesLinks = false;
  /** The messages to and from phones on the shared relay. */
  sharedCount = 0;
  readonly #shared = new SharedRelay((flush) => this.#time.schedule(SIGNAL_MS, flush));

  constructor(time: SimTime) {
    this.#time = time;
  }

  /** Its connection has ended, and the others hear of it. */
  lose(tab: TabId): void {
    if (!this.#tabs.delete(tab) && !this.#clients.delete(tab)) return;
    this.#time.schedule(SIGNAL_MS, () => {
      for (const other of this.#tabs.values()) other.left(tab);
    });
  }

  connect(tab: TabId, isClient: boolean, handler: RoomServerHandler): RoomServerChannel {
    const here = isClient ? this.#clients : this.#tabs;
    this.#time.schedule(Math.max(SIGNAL_MS, this.upAtMs - this.#time.nowMs), () => {
      const peerCount = this.#tabs.size;
      here.set(tab, handler);
      handler.connected(peerCount);
    });
    return {
      ...this.connectShared(1),
      close: () => this.lose(tab),
      send: (sealed, to) => {
        if (!here.has(tab)) return;
        for (const other of to === null ? this.#tabs.keys() : [to]) {
          if (other !== tab) this.#deliver(sealed, other);
        }
      },
    };
  }

  connectShared(maxLinkCount: number): RoomServerChannel {
    const shared = new SharedSockets();
    const count = () => (this.sharedCount += Number(maxLinkCount === 1));
    const end = {
      maxLinkCount,
      sendBytes: (message: Uint8Array) => {
        count();
        shared.received(message);
      },
    };
    if (this.sharesLinks) {
      shared.connected((message) => {
        count();
        this.#shared.received(end, message);
      });
    }
    const close = () => this.#shared.left(end);
    return {
      kind: 'server',
      shared,
      close,
      networkChanged: () => {},
      pageShown: () => {},
      send: () => {},
    };
  }

  #deliver(sealed: Uint8Array, to: TabId): void {
    if (!this.#tabs.has(to) && !this.#clients.has(to)) return;
    const busyMs = (this.busyUntilMs.get(to) ?? 0) - this.#time.nowMs;
    this.#time.schedule(Math.max(this.signalMs, busyMs), () => {
      this.deliveredCount++;
      if (this.#clients.has(to)) this.toClientsCount++;
      (this.#tabs.get(to) ?? this.#clients.get(to))?.received(sealed, () => {});
    });
  }
}

/** One server's tab. Its client port echoes what it receives. */
export class TestServer {
  readonly session: RoomSession;
  readonly events: RoomEvent[] = [];
  readonly #network: PipeNetwork;
  readonly #clock: SimClock;
  readonly #connections = new Set<Connection>();
  #isServing = false;
  isOpen = true;
  isLeader = false;
  isRunning = true;
  /** Time between its keep-alives. */
  tickMs = TICK_MS;
  /** It has lost its seat to another tab, after which a page starts over. */
  isUnseated = false;
  waitReason: string | null = null;
  /** Each function reports that this tab of the same browser has released its lock. */
  readonly watchedTabs = new Map<TabId, () => void>();
  /** Delivers a message from a tab of the same browser. */
  hearNearby: (sealed: Uint8Array) => void = () => {};

  constructor(
    testAudience: TestAudience,
    sid: number,
    browser = new TestBrowser(testAudience.link.servers),
  ) {
    const { random, time, link } = testAudience;
    const tab = newId(random);
    const clock = new SimClock(time);
    this.#clock = clock;
    const memory = browser.memory();
    const noDial = (): Pipe => ({ send: () => {}, close: () => {} });
    this.#network = new PipeNetwork(sid, noDial, clock);
    const listening = (failure: string): void => {
      throw new Error(failure);
    };
    const accept = (connection: Connection) => {
      this.#connections.add(connection);
      return echo(connection);
    };
    this.#network.listen('client', '', accept, listening);
    this.session = new RoomSession(
      tab,
      link,
      new Sealer(link.room, link.key, random),
      {
        clock,
        random,
        memory: Object.assign(Object.create(memory), {
          knowsAnotherKey: false,
          knewRoom: false,
        }),
        locks: {
          areReal: true,
          seat: async () => ({ real: true, release: () => {} }),
          watch: (other, gone) => {
            this.watchedTabs.set(other, gone);
            return () => {};
          },
        },
        makeLink: (kind, id, opens, handler) => testAudience.makeLink(kind, id, opens, handler),
        disks: browser.seatDisks,
        nearby: (received) => {
          this.hearNearby = received;
          return { kind: 'broadcast', send: () => {}, close: () => {} };
        },
        roomServer: (handler, suffix) =>
          suffix === '/hub'
            ? testAudience.relay.connectShared(Infinity)
            : testAudience.relay.connect(tab, false, handler),
      },
      {
        event: (event) => void this.events.push(event),
        changed: () => {},
        incoming: (from, port, pipe) => this.#network.incoming({ port, to: sid, from }, pipe),
        ownsDisk: async () => true,
        unseated: () => (this.isUnseated = true),
        waiting: (reason) => (this.waitReason = reason),
        events: () => {},
        control: () => {},
        linkUp: () => {},
        tabGone: () => {},
      },
    );
    this.#tick();
  }

  get clientCount(): number {
    return this.session.clients.count;
  }

  serve(isServing: boolean): void {
    this.#isServing = isServing;
    this.session.setReport(this.#report());
  }

  /** Closes its clients' connections, like a server that has lost its leader. */
  hangUp(): void {
    for (const connection of this.#connections) connection.close();
    this.#connections.clear();
  }

  close(): void {
    this.isOpen = false;
    this.session.leave();
  }

  /** Goes silent without a goodbye, like a frozen tab. */
  freeze(): void {
    this.isOpen = false;
    this.session.links.isMuted = true;
  }

  thaw(): void {
    this.isOpen = true;
    this.session.links.isMuted = false;
    this.#tick();
  }

  #report(): ServerReport | null {
    if (!this.isRunning) return null;
    const role = this.isLeader ? 'LEADING' : 'FOLLOWING';
    const state = this.#isServing ? role : 'LOOKING';
    return reportWith({ state, serving: this.#isServing, clientCount: this.clientCount });
  }

  #tick(): void {
    if (!this.isOpen) return;
    this.session.tick(this.#report());
    this.#clock.after(this.tickMs, () => this.#tick());
  }
}

function echo(connection: Connection) {
  return {
    opened: () => {},
    received: (bytes: Uint8Array) => void connection.write(bytes),
    drained: () => {},
    closed: () => {},
  };
}

/** A member without a seat that dials again whenever its connection ends, as a ZooKeeper client does. */
export class TestClient {
  readonly member: RoomClient;
  readonly closed: string[] = [];
  echoed = 0;
  isConnected = false;
  /** Whether it has been told that its server is frozen. */
  knowsOfFreeze = false;
  readonly #clock: SimClock;

  constructor(
    testAudience: TestAudience,
    address: string | null = ANY_SERVER,
    port: Port = 'client',
  ) {
    const { random, time, link } = testAudience;
    const tab = newId(random);
    this.#clock = new SimClock(time);
    this.member = new RoomClient(
      tab,
      link,
      new Sealer(link.room, link.key, random),
      {
        clock: this.#clock,
        random,
        makeLink: (kind, id, opens, handler) => testAudience.makeLink(kind, id, opens, handler),
        nearby: () => ({ kind: 'broadcast', send: () => {}, close: () => {} }),
        roomServer: (handler) => testAudience.relay.connect(tab, true, handler),
        isFrozen: () => this.knowsOfFreeze,
      },
      () => {},
    );
    if (address !== null) this.#dial(address, port);
  }

  #dial(address: string, port: Port): void {
    const connection = this.member.clientWorld.network.connect(address, port, {
      opened: () => {
        this.isConnected = true;
        connection.write(new Uint8Array(1));
      },
      received: ({ length }) => (this.echoed += length),
      drained: () => {},
      closed: (reason) => {
        this.isConnected = false;
        this.closed.push('message' in reason ? reason.message : reason.kind);
        this.#clock.after(REDIAL_MS, () => this.#dial(address, port));
      },
    });
  }
}
