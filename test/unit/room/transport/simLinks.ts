/** Two tabs in two browsers under virtual time. WebRTC and the room server between them come and go. */

import { DataChannelPipe } from '../../../../src/platform/browser/net/dataChannelPipe.ts';
import { LinkPair } from '../../../../src/room/transport/linkPair.ts';
import type {
  LinkKind,
  MigrationId,
  PeerLink,
  PeerLinkHandler,
  RefusedLink,
} from '../../../../src/room/transport/peerLink.ts';
import type { Pipe, PipeHandler } from '../../../../src/room/transport/pipe.ts';
import { isPort } from '../../../../src/room/transport/pipeMux.ts';
import { RelayLink } from '../../../../src/room/transport/relayLink.ts';
import type {
  OpenRelaySocket,
  RelaySocketHandler,
} from '../../../../src/room/transport/relaySocket.ts';
import type { Port } from '../../../../src/core/ports/network.ts';
import { newId } from '../../../../src/room/membership/signalling/signalling.ts';
import { SimClock, SimTime } from '../../../../src/platform/sim/simClock.ts';
import { SimRandom } from '../../../../src/platform/sim/simRandom.ts';
import { LinkedTab } from '../../../acceptance/linkedTab.ts';

const TICK_MS = 500;
const OFFER = '{"type":"offer"}';
const ANSWER = '{"type":"answer"}';

/** Delivers in order, each message after its own delay. */
class Wire {
  readonly #links: SimLinks;
  readonly #maxMs: number;
  #lastMs = 0;

  constructor(links: SimLinks, maxMs: number) {
    this.#links = links;
    this.#maxMs = maxMs;
  }

  carry(deliver: () => void): void {
    const { time, random } = this.#links;
    this.#lastMs = Math.max(this.#lastMs, time.nowMs + random.between(0.1, this.#maxMs));
    time.schedule(this.#lastMs - time.nowMs, deliver);
  }
}

export class SimLinks {
  readonly time = new SimTime();
  readonly random: SimRandom;
  readonly near: SimTab;
  readonly far: SimTab;
  webRtcWorks = false;
  relayWorks = true;
  /** Time from the answer until that end's page knows that WebRTC has connected. */
  connectMs = (_opens: boolean): number => this.random.between(20, 300);
  /** Called when a socket begins to move. */
  moving = (): void => {};
  /** The labels of all data channels that were opened. */
  readonly labels: string[] = [];
  readonly relayed = new Map<string, RelayEnd[]>();
  /** Both ends of each WebRTC link. */
  readonly webRtc = new Map<string, SimWebRtcLink[]>();

  /** `moves`: data channels bypass the pages. */
  constructor(seed: number, moves: boolean) {
    this.random = new SimRandom(seed);
    this.near = new SimTab(this, 2, moves, () => this.far);
    this.far = new SimTab(this, 1, moves, () => this.near);
  }

  /** Like a lost network: nothing passes from now on, and each end notices at its own time. */
  breakWebRtc(): void {
    for (const ends of this.webRtc.values()) for (const end of ends) end.lose();
  }

  breakRelay(): void {
    for (const ends of this.relayed.values()) {
      for (const end of ends) end.leave('the room server restarts');
    }
  }

  /** Like a change of network: nothing passes from now on, and no end is told. */
  silenceRelay(): void {
    this.relayed.clear();
  }

  /** Lets promises resolve after every event. */
  async run(durationMs: number): Promise<void> {
    const endMs = this.time.nowMs + durationMs;
    while (this.time.nextEventMs() <= endMs) {
      this.time.step();
      await new Promise((resolve) => setImmediate(resolve));
    }
    this.time.advanceTo(endMs);
  }
}

class SimTab {
  readonly tab: LinkedTab;
  readonly pair: LinkPair;
  readonly #links: SimLinks;

  constructor(links: SimLinks, sid: number, moves: boolean, other: () => SimTab) {
    this.#links = links;
    const clock = new SimClock(links.time);
    const signals = new Wire(links, 40);
    const [toPage, toWorker] = [new Wire(links, 2), new Wire(links, 2)];
    this.tab = new LinkedTab(sid, moves, clock, (page, worker) => ({
      page: { post: (frames) => toWorker.carry(() => worker(frames)) },
      worker: { post: (frames) => toPage.carry(() => page(frames)) },
    }));
    this.pair = new LinkPair(sid === 2, {
      clock,
      newLinkId: () => newId(links.random),
      signal: (signal) => signals.carry(() => other().pair.signalled(signal)),
      makeLink: (kind, id, opens, handler) => this.#makeLink(kind, id, opens, handler),
      sameBrowser: () => false,
      incoming: this.tab.incoming,
      control: () => {},
      events: () => {},
      changed: () => {},
    });
    this.tab.dial = (port, handler) => this.pair.dial(port, handler);
    const tick = (): void => {
      this.pair.tick('', clock.now());
      clock.after(TICK_MS, tick);
    };
    tick();
  }

  #makeLink(
    kind: LinkKind,
    id: string,
    opens: boolean,
    handler: PeerLinkHandler,
  ): PeerLink | RefusedLink {
    if (kind === 'webrtc') return new SimWebRtcLink(this.#links, id, opens, handler);
    const { random } = this.#links;
    return new RelayLink({ id, key: new Uint8Array(32), random }, opens, this.#openRelay, handler);
  }

  readonly #openRelay: OpenRelaySocket = (id, handler) => new RelayEnd(this.#links, id, handler);
}

class RelayEnd {
  readonly bufferedBytes = 0;
  readonly #links: SimLinks;
  readonly #id: string;
  readonly #handler: RelaySocketHandler;
  readonly #wire: Wire;
  #over = false;

  constructor(links: SimLinks, id: string, handler: RelaySocketHandler) {
    this.#links = links;
    this.#id = id;
    this.#handler = handler;
    this.#wire = new Wire(links, 30);
    this.#wire.carry(() => this.#arrive());
  }

  send(bytes: Uint8Array): void {
    const other = this.#other;
    if (other !== undefined)
      this.#wire.carry(() => other.#hear(() => other.#handler.message(bytes)));
  }

  close(): void {
    if (this.#over) return;
    this.#over = true;
    const other = this.#other;
    this.#wire.carry(() => other?.leave('the other end has left'));
    this.#links.relayed.delete(this.#id);
  }

  leave(reason: string): void {
    this.#links.relayed.delete(this.#id);
    this.#links.time.schedule(this.#links.random.between(0, 50), () =>
      this.#hear(() => {
        this.#over = true;
        this.#handler.closed(reason);
      }),
    );
  }

  get #other(): RelayEnd | undefined {
    return this.#links.relayed.get(this.#id)?.find((end) => end !== this);
  }

  #arrive(): void {
    if (this.#over) return;
    if (!this.#links.relayWorks) {
      this.leave('the room server cannot be reached');
      return;
    }
    const ends = [...(this.#links.relayed.get(this.#id) ?? []), this];
    this.#links.relayed.set(this.#id, ends);
    if (ends.length === 2) for (const end of ends) end.#hear(() => end.#handler.joined());
  }

  #hear(what: () => void): void {
    if (!this.#over) what();
  }
}

/** The parts of a browser's data channel that `DataChannelPipe` uses. */
export class SimChannel {
  readonly label: string;
  binaryType = 'blob';
  readyState = 'connecting';
  readonly bufferedAmount = 0;
  onopen: (() => void) | null = null;
  onmessage: ((event: { data: unknown }) => void) | null = null;
  onclose: (() => void) | null = null;
  onbufferedamountlow: (() => void) | null = null;
  other: SimChannel | null = null;
  readonly #wire: Wire;
  readonly #isCut: () => boolean;

  constructor(label: string, wire: Wire, isCut: () => boolean) {
    this.label = label;
    this.#wire = wire;
    this.#isCut = isCut;
  }

  opened(): void {
    if (this.readyState !== 'connecting') return;
    this.readyState = 'open';
    this.onopen?.();
  }

  send(data: unknown): void {
    if (this.readyState !== 'open') throw new Error('this channel is not open');
    const sent = data instanceof Uint8Array ? data.slice().buffer : data;
    const { other } = this;
    this.#wire.carry(() => {
      // Events without a listener are lost.
      if (!this.#isCut() && other?.readyState !== 'closed') other?.onmessage?.({ data: sent });
    });
  }

  close(): void {
    if (this.readyState === 'closed') return;
    this.readyState = 'closed';
    const { other } = this;
    this.#wire.carry(() => {
      this.onclose?.();
      if (this.#isCut() || other === null || other.readyState === 'closed') return;
      other.readyState = 'closed';
      other.onclose?.();
    });
  }
}

class SimWebRtcLink implements PeerLink {
  readonly kind = 'webrtc';
  readonly begun = false;
  readonly movable = new Map<number, never>();
  readonly #links: SimLinks;
  readonly #ends: SimWebRtcLink[];
  readonly #handler: PeerLinkHandler;
  readonly #pipes = new Set<DataChannelPipe>();
  readonly #channels = new Set<SimChannel>();
  readonly #wire: Wire;
  #isUp = false;
  #isLost = false;
  #ended = false;

  constructor(links: SimLinks, id: string, opens: boolean, handler: PeerLinkHandler) {
    this.#links = links;
    this.#handler = handler;
    this.#wire = new Wire(links, 10);
    this.#ends = links.webRtc.get(id) ?? [];
    this.#ends.push(this);
    links.webRtc.set(id, this.#ends);
    if (opens) links.time.schedule(0, () => handler.signal(OFFER));
  }

  get pipeCount(): number {
    return this.#pipes.size;
  }

  get #other(): SimWebRtcLink | undefined {
    return this.#ends.find((end) => end !== this);
  }

  open(purpose: Port | MigrationId, handler: PipeHandler): Pipe {
    const isCut = (): boolean => this.#isLost;
    this.#links.labels.push(purpose);
    if (!isPort(purpose)) this.#links.moving();
    // Channels do not wait for each other.
    const wire = new Wire(this.#links, 10);
    const channel = new SimChannel(purpose, wire, isCut);
    const other = this.#other;
    if (other !== undefined) {
      channel.other = new SimChannel(purpose, new Wire(this.#links, 10), isCut);
      channel.other.other = channel;
      wire.carry(() => {
        if (!this.#isLost && channel.other !== null) other.#incoming(channel.other);
      });
    }
    return this.#pipe(channel, () => handler);
  }

  sendControl(text: string): void {
    this.#wire.carry(() => {
      const other = this.#other;
      if (!this.#isLost && other !== undefined) other.#heard(text);
    });
  }

  sendEvents(): boolean {
    return false;
  }

  closeEvents(): void {}

  signal(data: string): void {
    if (data === OFFER) this.#handler.signal(ANSWER);
    if (data !== ANSWER || !this.#links.webRtcWorks) return;
    for (const end of this.#ends) {
      this.#links.time.schedule(this.#links.connectMs(end === this), () => end.#connected());
    }
  }

  close(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#failPipes('the link was closed');
    const other = this.#other;
    if (other !== undefined) this.#wire.carry(() => other.#end('the other tab ended the link'));
  }

  lose(): void {
    this.#isLost = true;
    this.#links.time.schedule(this.#links.random.between(0, 400), () => {
      this.#end('the connection is gone');
    });
  }

  #heard(text: string): void {
    if (this.#isUp && !this.#ended) this.#handler.control(text);
  }

  #connected(): void {
    if (this.#ended || this.#isLost) return;
    this.#isUp = true;
    this.#handler.up();
  }

  #incoming(channel: SimChannel): void {
    if (this.#ended) return;
    const { label } = channel;
    this.#pipe(channel, (pipe) =>
      isPort(label) ? this.#handler.incoming(label, pipe) : this.#handler.moving(label, pipe),
    );
    this.#wire.carry(() => channel.other?.opened());
    this.#links.time.schedule(0, () => channel.opened());
  }

  #pipe(channel: SimChannel, handlerOf: (pipe: Pipe) => PipeHandler | null): Pipe {
    this.#channels.add(channel);
    const pipe = new DataChannelPipe(channel as unknown as RTCDataChannel, () =>
      this.#pipes.delete(pipe),
    );
    this.#pipes.add(pipe);
    const handler = handlerOf(pipe);
    if (handler === null) pipe.close();
    else pipe.start(handler);
    return pipe;
  }

  /** Closing a connection does not notify its own channels. */
  #failPipes(reason: string): void {
    for (const channel of this.#channels) channel.readyState = 'closed';
    const pipes = [...this.#pipes];
    this.#pipes.clear();
    for (const pipe of pipes) pipe.fail(reason);
  }

  #end(reason: string): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#failPipes(reason);
    this.#handler.closed(reason);
  }
}
