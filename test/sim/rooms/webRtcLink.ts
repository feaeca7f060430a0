/** One end of a simulated WebRTC connection. */

import type { Port } from '../../../src/core/ports/network.ts';
import type { SimClock } from '../../../src/platform/sim/simClock.ts';
import type {
  MigrationId,
  PeerLink,
  PeerLinkHandler,
} from '../../../src/room/transport/peerLink.ts';
import type { Pipe, PipeHandler } from '../../../src/room/transport/pipe.ts';
import { isPort } from '../../../src/room/transport/pipeMux.ts';
import type { Wire } from './wire.ts';

/** The way from one end to the other. */
export interface WebRtcPath {
  readonly wire: Wire;
  isCut(): boolean;
}

/** How long a browser takes to give up on a connection whose packets are lost. */
const ICE_FAILURE_MS = 15_000;

export class SimWebRtcLink implements PeerLink {
  readonly kind = 'webrtc';
  readonly begun = true;
  #carriesEvents = true;
  readonly movable = new Map<number, never>();
  readonly #clock: SimClock;
  #peer: { readonly other: SimWebRtcLink; readonly path: WebRtcPath } | null = null;
  readonly #handler: PeerLinkHandler;
  readonly #pipes = new Map<object, PipeHandler>();
  #isOpen = true;
  #isBroken = false;

  constructor(clock: SimClock, opens: boolean, handler: PeerLinkHandler) {
    this.#clock = clock;
    this.#handler = handler;
    if (opens) clock.after(1, () => handler.signal('{"type":"offer"}'));
  }

  /** Ends that are never paired exchange their signals, but do not connect. */
  pair(other: SimWebRtcLink, makePath: () => WebRtcPath): void {
    this.#peer = { other, path: makePath() };
    other.#peer = { other: this, path: makePath() };
  }

  get pipeCount(): number {
    return this.#pipes.size;
  }

  open(purpose: Port | MigrationId, handler: PipeHandler): Pipe {
    const key = {};
    this.#pipes.set(key, handler);
    this.#send((other) => other.#accept(purpose, key));
    return this.#pipe(key);
  }

  #accept(purpose: Port | MigrationId, key: object): void {
    const pipe = this.#pipe(key);
    const handler = isPort(purpose)
      ? this.#handler.incoming(purpose, pipe)
      : this.#handler.moving(purpose, pipe);
    if (handler === null) return pipe.close();
    this.#pipes.set(key, handler);
    this.#send((other) => other.#pipes.get(key)?.ready?.());
    handler.ready?.();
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
    handler?.closed('the other side closed the connection');
  }

  sendControl(text: string): void {
    this.#send((other) => other.#handler.control(text));
  }

  sendEvents(text: string): boolean {
    if (this.#carriesEvents) this.#send((other) => other.#handler.events(text));
    return this.#carriesEvents;
  }

  closeEvents(): void {
    this.#carriesEvents = false;
  }

  signal(data: string): void {
    if (data.includes('offer')) return this.#handler.signal('{"type":"answer"}');
    this.#send((other) => other.#handler.up());
    if (this.#peer !== null && !this.#isBroken) this.#handler.up();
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

  #send(deliver: (other: SimWebRtcLink) => void): void {
    if (this.#peer === null || !this.#isOpen || this.#isBroken) return;
    const { other, path } = this.#peer;
    if (path.isCut() || !other.#clock.alive) {
      for (const end of [this, other]) {
        end.#isBroken = true;
        end.#clock.after(ICE_FAILURE_MS, () => end.#fail());
      }
      return;
    }
    path.wire.carry(() => other.#isOpen && deliver(other), other.#clock);
  }
}
