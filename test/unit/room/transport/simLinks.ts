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
import type { Port } from '../../../../src/core/ports/network.ts';
import { newId } from '../../../../src/room/membership/signalling/signalling.ts';
import { SimClock, SimTime } from '../../../../src/platform/sim/simClock.ts';
import { SimRandom } from '../../../../src/platform/sim/simRandom.ts';
import { LinkedTab } from '../../../acceptance/linkedTab.ts';
import { SimRelay } from '../../../sim/rooms/relay.ts';
import { Wire } from '../../../sim/rooms/wire.ts';

const TICK_MS = 500;
const OFFER = '{"type":"offer"}';
const ANSWER = '{"type":"answer"}';

export class SimLinks {
  readonly time = new SimTime();
  readonly random: SimRandom;
  readonly near: SimTab;
  readonly far: SimTab;
  webRtcWorks = false;
  /** Added to each way to and from the relay. */
  relayDelayMs = 0;
  /** Time from the answer until that end's page knows that WebRTC has connected. */
  connectMs = (_opens: boolean): number => this.random.between(20, 300);
  /** Called when a socket begins to move. */
  moving = (): void => {};
  /** The labels of all data channels that were opened. */
  readonly labels: string[] = [];
  readonly relay = new SimRelay();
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

  wire(maxMs: number): Wire {
    return new Wire(this.time, () => this.random.between(0.1, maxMs));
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
    const signals = links.wire(40);
    const [toPage, toWorker] = [links.wire(2), links.wire(2)];
    this.tab = new LinkedTab(sid, moves, clock, (page, worker) => ({
      page: { post: (frames) => toWorker.carry(() => worker(frames)) },
      worker: { post: (frames) => toPage.carry(() => page(frames)) },
    }));
    this.pair = new LinkPair(sid === 2, {
      clock,
      newLinkId: () => newId(links.random),
      signal: (signal) => signals.carry(() => other().pair.signalled(signal)),
      makeLink: (kind, id, opens, handler) => this.#makeLink(kind, id, opens, handler),
      minTimeoutMs: () => 2_000,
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
    const { random, relay, time } = this.#links;
    const open = relay.opener(
      new SimClock(time),
      () => new Wire(time, () => this.#links.relayDelayMs + random.between(0.1, 15)),
      () => true,
    );
    return new RelayLink({ id, key: new Uint8Array(32), random }, opens, open, handler);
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
    this.#wire = links.wire(10);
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
    const wire = this.#links.wire(10);
    const channel = new SimChannel(purpose, wire, isCut);
    const other = this.#other;
    if (other !== undefined) {
      channel.other = new SimChannel(purpose, this.#links.wire(10), isCut);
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
