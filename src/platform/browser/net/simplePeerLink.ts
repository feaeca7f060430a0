/**
 * A {@link PeerLink} over WebRTC. This is the only file that uses simple-peer, which negotiates ICE and DTLS. Channel 0
 * belongs to simple-peer and is unused, because its stream opens only after polling statistics for the candidate pair.
 * It is a negotiated channel, so that simple-peer does not need `ondatachannel`. Channel 1 carries control messages and
 * channel 2 the event stream. Every socket has its own native data channel.
 */

import SimplePeer from 'simple-peer';
import type { Port } from '../../../core/ports/network.ts';
import type { IceServer } from '../../../room/membership/signalling/iceServers.ts';
import { tryParseJson } from '../../../core/base/json.ts';
import {
  MAX_EVENTS_LENGTH,
  type MigrationId,
  type MovableSocket,
  type PeerLink,
  type PeerLinkHandler,
} from '../../../room/transport/peerLink.ts';
import { DataChannelPipe } from './dataChannelPipe.ts';
import type { Pipe, PipeHandler } from '../../../room/transport/pipe.ts';
import { isPort } from '../../../room/transport/pipeMux.ts';
import { SoonQueue } from '../../../room/transport/soonQueue.ts';

const SIMPLE_PEER_CHANNEL = 0;
const CONTROL_CHANNEL = 1;
const EVENTS_CHANNEL = 2;
/**
 * Maximum bytes buffered on the event stream. All channels of a link share its bandwidth, so the limit is low enough
 * not to delay the sockets.
 */
const MAX_EVENTS_BUFFER_BYTES = 128 * 1024;
/**
 * How long the connection to a tab that is gone stays open. Closing it blocks the page for up to 100 ms on a busy
 * machine, just when its server may need it to reach a new leader.
 */
const LINGER_MS = 1_000;
const soon = new SoonQueue();
const NONE: ReadonlyMap<number, MovableSocket> = new Map();
const CLOSED_BY_BROWSER = 'the browser has closed the connection';

export class SimplePeerLink implements PeerLink {
  readonly kind = 'webrtc';
  readonly #peer: SimplePeer.Instance;
  readonly #connection: RTCPeerConnection;
  readonly #control: RTCDataChannel;
  readonly #events: RTCDataChannel;
  readonly #handler: PeerLinkHandler;
  readonly #pipes = new Set<DataChannelPipe>();
  #ended = false;
  #isPeerGone = false;
  #candidateCount = 0;

  /**
   * `iceServers` are needed only to cross NATs. No other servers are contacted.
   * @throws DOMException if the browser allows no more connections
   */
  constructor(initiator: boolean, iceServers: readonly IceServer[], handler: PeerLinkHandler) {
    this.#handler = handler;
    const connection = new RTCPeerConnection({
      iceServers: iceServers.map((server) => ({ ...server, urls: [...server.urls] })),
    });
    this.#connection = connection;
    this.#peer = new SimplePeer({
      initiator,
      trickle: true,
      channelConfig: { negotiated: true, id: SIMPLE_PEER_CHANNEL },
      // We create the connection ourselves, to know at once if that fails.
      wrtc: {
        RTCPeerConnection: new Proxy(RTCPeerConnection, { construct: () => connection }),
        RTCSessionDescription,
        RTCIceCandidate,
      },
    });
    if (initiator) offerPromptly(this.#peer);
    this.#connection.ondatachannel = ({ channel }) => {
      if (!this.#ended) this.#incoming(channel);
    };
    this.#control = this.#connection.createDataChannel('control', {
      negotiated: true,
      id: CONTROL_CHANNEL,
    });
    this.#control.onopen = () => this.#opened();
    this.#control.onclose = () => this.#end('the other tab ended the link');
    this.#control.onmessage = ({ data }: MessageEvent<unknown>) => {
      if (typeof data === 'string' && !this.#ended) handler.control(data);
    };
    this.#events = this.#connection.createDataChannel('story', {
      negotiated: true,
      id: EVENTS_CHANNEL,
    });
    this.#events.onopen = () => this.#opened();
    this.#events.onmessage = ({ data }: MessageEvent<unknown>) => {
      if (typeof data !== 'string' || data.length > MAX_EVENTS_LENGTH) this.closeEvents();
      else if (!this.#ended) handler.events(data);
    };
    this.#connection.addEventListener('icegatheringstatechange', () => this.#maybeHopeless());
    this.#peer.on('signal', (data) => {
      if (isCandidate(data)) this.#candidateCount++;
      if (!isActiveTcpCandidate(data)) handler.signal(JSON.stringify(data));
    });
    this.#peer.on('error', (error) => this.#end(error.message));
    this.#peer.on('close', () => this.#end('the link was closed'));
  }

  get pipeCount(): number {
    return this.#pipes.size;
  }

  get movable(): ReadonlyMap<number, MovableSocket> {
    return NONE;
  }

  get begun(): boolean {
    return this.#connection.iceConnectionState !== 'new';
  }

  open(purpose: Port | MigrationId, handler: PipeHandler): Pipe {
    // Browsers close all connections when the machine goes to sleep, without telling this side.
    if (this.#connection.signalingState === 'closed') return this.#refuse(handler);
    return this.#pipe(this.#connection.createDataChannel(purpose), () => handler);
  }

  sendControl(text: string): void {
    if (this.#control.readyState === 'open') this.#control.send(text);
  }

  sendEvents(text: string): boolean {
    const channel = this.#events;
    if (channel.readyState !== 'open' || channel.bufferedAmount > MAX_EVENTS_BUFFER_BYTES)
      return false;
    channel.send(text);
    return true;
  }

  closeEvents(): void {
    this.#events.onmessage = null;
    this.#events.close();
  }

  signal(data: string): void {
    if (this.#ended) return;
    const signal = tryParseJson(data);
    if (isSignal(signal)) this.#peer.signal(signal);
  }

  close(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#endPipes('the link was closed');
    if (this.#isPeerGone) setTimeout(() => this.#destroy(), LINGER_MS);
    else this.#destroy();
  }

  peerGone(): void {
    this.#isPeerGone = true;
  }

  #destroy(): void {
    this.#peer.destroy();
    // simple-peer closes the connection in a microtask, which no longer runs in a page that is closing.
    this.#connection.close();
  }

  #refuse(handler: PipeHandler): Pipe {
    queueMicrotask(() => {
      handler.closed(CLOSED_BY_BROWSER);
      this.#end(CLOSED_BY_BROWSER);
    });
    return { send: () => {}, close: () => {} };
  }

  #opened(): void {
    const open = this.#control.readyState === 'open' && this.#events.readyState === 'open';
    if (open && !this.#ended) this.#handler.up();
  }

  #maybeHopeless(): void {
    if (this.#ended || this.#candidateCount > 0) return;
    if (this.#connection.iceGatheringState !== 'complete') return;
    this.#handler.hopeless('this browser has no network that WebRTC could use');
  }

  #incoming(channel: RTCDataChannel): void {
    const { label } = channel;
    this.#pipe(channel, (pipe) =>
      isPort(label) ? this.#handler.incoming(label, pipe) : this.#handler.moving(label, pipe),
    );
  }

  #pipe(channel: RTCDataChannel, handlerOf: (pipe: Pipe) => PipeHandler | null): Pipe {
    const pipe = new DataChannelPipe(channel, () => this.#pipes.delete(pipe));
    this.#pipes.add(pipe);
    const handler = handlerOf(pipe);
    if (handler === null) pipe.close();
    else pipe.start(handler);
    return pipe;
  }

  #end(reason: string): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#endPipes(reason);
    this.#peer.destroy();
    this.#handler.closed(reason);
  }

  #endPipes(reason: string): void {
    const pipes = [...this.#pipes];
    this.#pipes.clear();
    for (const pipe of pipes) pipe.fail(reason);
  }
}

/**
 * Makes simple-peer create its offer without `setTimeout`, which a hidden page throttles to once a second or once a
 * minute. The offer still gets its own task, because Chromium crashes if it is made in the task that created the
 * connection.
 */
function offerPromptly(peer: SimplePeer.Instance): void {
  const offer: unknown = '_createOffer' in peer ? peer._createOffer : null;
  if (typeof offer !== 'function') throw new Error('this simple-peer makes no offers');
  const negotiate = (): void => void soon.add(() => void Reflect.apply(offer, peer, []));
  Object.assign(peer, { negotiate });
}

/** A browser's last candidate may be empty, which only means that there are no more. */
const isCandidate = (signal: SimplePeer.SignalData): boolean =>
  signal.type === 'candidate' && signal.candidate.candidate !== '';

/** An active TCP candidate accepts no connections (RFC 6544), so it need not be signalled. */
const isActiveTcpCandidate = (signal: SimplePeer.SignalData): boolean =>
  signal.type === 'candidate' && signal.candidate.candidate.includes(' tcptype active');

function isSignal(value: unknown): value is SimplePeer.SignalData {
  if (typeof value !== 'object' || value === null || !('type' in value)) return false;
  return value.type === 'offer' || value.type === 'answer' || value.type === 'candidate';
}
