/** Base class for links that multiplex all sockets over one stream of frames, and also carry the event stream. */

import type { Port } from '../../core/ports/network.ts';
import { LinkSockets } from './linkSockets.ts';
import { MAX_EVENTS_LENGTH, type MovableSocket, type PeerLinkHandler } from './peerLink.ts';
import type { Pipe, PipeHandler } from './pipe.ts';
import type { PipeFrame } from './pipeMux.ts';

export class FramedLink {
  protected readonly handler: PeerLinkHandler;
  protected readonly sockets: LinkSockets;
  protected isEventStreamOpen = true;

  /** `opens` is true at exactly one of the two ends. */
  constructor(
    opens: boolean,
    handler: PeerLinkHandler,
    post: (frames: readonly PipeFrame[]) => void,
  ) {
    this.handler = handler;
    this.sockets = new LinkSockets(opens, handler, post);
  }

  get pipeCount(): number {
    return this.sockets.count;
  }

  get movable(): ReadonlyMap<number, MovableSocket> {
    return this.sockets.movable;
  }

  open(port: Port, handler: PipeHandler): Pipe {
    return this.sockets.open(port, handler);
  }

  closeEvents(): void {
    this.isEventStreamOpen = false;
  }

  /** These links need no signalling. */
  signal(): void {}

  protected receivedEvents(text: unknown): void {
    if (typeof text !== 'string' || text.length > MAX_EVENTS_LENGTH) this.closeEvents();
    else if (this.isEventStreamOpen) this.handler.events(text);
  }
}
