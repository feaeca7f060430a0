/**
 * The stream relay, for tabs that WebRTC cannot connect: pairs two WebSockets that ask for the same name, and forwards
 * messages between them. It stores nothing and can read nothing (`src/room/transport/relayLink.ts`).
 *
 * The name is the peer link's random id, which only its two ends know. Once both are connected, each receives the text
 * `joined` and sends binary messages from then on.
 */

import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { WebSocketServer } from 'ws';
import { JOINED } from '../room/transport/relaySocket.ts';
import { TokenBucket } from './tokenBucket.ts';
import type { Callers } from './callers.ts';
import { DEFAULT_STREAM_LIMITS, type StreamLimits } from './relayLimits.ts';
import type { RoomLog } from './roomLog.ts';
import { ADDRESS_SHARE } from './roomAdmission.ts';
import { asBuffer, refuseUpgrade } from './webSocketRequest.ts';

const PATH = /^\/relay\/([0-9a-f]{32})$/;
/** WebSocket close codes (RFC 6455). */
const NORMAL = 1000;
const POLICY_VIOLATION = 1008;
const TRY_AGAIN_LATER = 1013;

interface Link {
  /** The client address of the first end. */
  readonly address: string;
  readonly first: StreamEnd;
  second: StreamEnd | null;
  readonly deadline: NodeJS.Timeout;
}

export class StreamRelay {
  readonly #callers: Callers;
  readonly #log: RoomLog;
  readonly #limits: StreamLimits;
  readonly #links = new Map<string, Link>();
  readonly #server: WebSocketServer;
  readonly #pinger: NodeJS.Timeout;

  constructor(callers: Callers, log: RoomLog, limits: StreamLimits = DEFAULT_STREAM_LIMITS) {
    this.#callers = callers;
    this.#log = log;
    this.#limits = limits;
    this.#server = new WebSocketServer({
      noServer: true,
      maxPayload: limits.maxMessageBytes,
      perMessageDeflate: false,
    });
    this.#pinger = setInterval(() => this.#pingAll(), limits.pingIntervalMs);
    this.#pinger.unref();
  }

  get linkCount(): number {
    return this.#links.size;
  }

  /** Handles an HTTP upgrade. Returns false if the request is not for this relay. */
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): boolean {
    const name = PATH.exec(request.url ?? '')?.[1];
    if (name === undefined) return false;
    if (this.#callers.isOriginAllowed(request)) {
      const address = this.#callers.addressOf(request);
      this.#server.handleUpgrade(request, socket, head, (webSocket) =>
        this.#join(name, address, webSocket),
      );
    } else refuseUpgrade(socket, '403 Forbidden');
    return true;
  }

  close(): void {
    clearInterval(this.#pinger);
    for (const { first, second, deadline } of this.#links.values()) {
      clearTimeout(deadline);
      first.terminate();
      second?.terminate();
    }
    this.#links.clear();
    this.#server.close();
  }

  #join(name: string, address: string, socket: WebSocket): void {
    // A refused client can still send an invalid frame, and an error without a listener would end the process.
    socket.on('error', () => socket.terminate());
    const link = this.#links.get(name);
    if (link === undefined) this.#addFirstEnd(name, address, socket);
    else if (link.second === null) this.#addSecondEnd(name, link, socket);
    else socket.close(POLICY_VIOLATION, 'this link already has two ends');
  }

  #addFirstEnd(name: string, address: string, socket: WebSocket): void {
    const refusal = this.#refusal(address);
    if (refusal !== null) {
      this.#log.refused(address, refusal);
      socket.close(TRY_AGAIN_LATER, refusal);
      return;
    }
    const deadline = setTimeout(
      () => this.#closeLink(name, 'the other end did not connect'),
      this.#limits.joinWithinMs,
    );
    this.#links.set(name, {
      address,
      first: this.#createEnd(name, socket),
      second: null,
      deadline,
    });
  }

  #refusal(address: string): string | null {
    const { maxLinkCount } = this.#limits;
    if (this.#links.size >= maxLinkCount)
      return 'this server has reached its limit of relayed links; see --max-relayed-links';
    const own = [...this.#links.values()].filter((link) => link.address === address).length;
    const share = Math.max(1, Math.floor(maxLinkCount * ADDRESS_SHARE));
    return own < share
      ? null
      : 'your address already has half of the links this server relays; see --max-relayed-links';
  }

  #addSecondEnd(name: string, link: Link, socket: WebSocket): void {
    clearTimeout(link.deadline);
    link.second = this.#createEnd(name, socket);
    link.first.join(link.second);
    link.second.join(link.first);
  }

  #createEnd(name: string, socket: WebSocket): StreamEnd {
    const end = new StreamEnd(socket, this.#limits);
    socket.on('close', () => {
      const link = this.#links.get(name);
      if (link?.first === end || link?.second === end)
        this.#closeLink(name, 'the other end has left');
    });
    return end;
  }

  #closeLink(name: string, reason: string): void {
    const link = this.#links.get(name);
    if (link === undefined) return;
    this.#links.delete(name);
    clearTimeout(link.deadline);
    link.first.close(reason);
    link.second?.close(reason);
  }

  #pingAll(): void {
    for (const { first, second } of this.#links.values()) {
      first.ping();
      second?.ping();
    }
  }
}

class StreamEnd {
  readonly #socket: WebSocket;
  readonly #limits: StreamLimits;
  readonly #rateLimit: TokenBucket;
  #other: StreamEnd | null = null;
  #isAlive = true;
  /** Whether reading is paused because this end exceeded its rate limit. */
  #isThrottled = false;

  constructor(socket: WebSocket, limits: StreamLimits) {
    this.#socket = socket;
    this.#limits = limits;
    this.#rateLimit = new TokenBucket(limits.bytesPerSecond, limits.bytesPerSecond);
    socket.on('pong', () => (this.#isAlive = true));
    socket.on('message', (data, isBinary) => {
      this.#isAlive = true;
      if (!isBinary) socket.close(POLICY_VIOLATION, 'only sealed frames are relayed');
      else if (this.#other === null) socket.close(POLICY_VIOLATION, 'the other end is not there');
      else this.#forward(asBuffer(data), this.#other);
    });
  }

  join(other: StreamEnd): void {
    this.#other = other;
    this.#socket.send(JOINED);
  }

  ping(): void {
    // A paused socket is not read, so its pongs do not arrive either.
    if (this.#socket.isPaused) return;
    if (!this.#isAlive) {
      this.terminate();
      return;
    }
    this.#isAlive = false;
    this.#socket.ping();
  }

  /** Closes the socket after delivering the messages that are already queued. */
  close(reason: string): void {
    this.#resume();
    this.#socket.close(NORMAL, reason);
  }

  terminate(): void {
    this.#socket.terminate();
  }

  #forward(message: Buffer, other: StreamEnd): void {
    other.#send(message, this);
    this.#rateLimit.spend(message.length);
    if (!this.#isThrottled) this.#throttle(other);
  }

  /** Pauses reading until the sender is back within its rate limit. */
  #throttle(other: StreamEnd): void {
    const waitMs = this.#rateLimit.spend(0);
    this.#isThrottled = waitMs > 0;
    if (this.#isThrottled) {
      this.#socket.pause();
      setTimeout(() => this.#throttle(other), waitMs).unref();
    } else if (other.#hasSpace) this.#resume();
  }

  get #hasSpace(): boolean {
    return this.#socket.bufferedAmount <= this.#limits.maxBufferedBytes / 2;
  }

  /** Applies backpressure: pauses the sender while too many bytes are queued here. */
  #send(message: Buffer, from: StreamEnd): void {
    const socket = this.#socket;
    if (socket.readyState !== socket.OPEN) return;
    socket.send(message, () => {
      if (this.#hasSpace && !from.#isThrottled) from.#resume();
    });
    if (socket.bufferedAmount > this.#limits.maxBufferedBytes) from.#socket.pause();
  }

  #resume(): void {
    if (!this.#socket.isPaused) return;
    this.#isAlive = true;
    this.#socket.resume();
  }
}
