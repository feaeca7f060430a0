/** The sockets that a link multiplexes over one stream of frames. They can migrate to a better link. */

import type { Port } from '../../core/ports/network.ts';
import { MigratablePipe } from './migratablePipe.ts';
import type { MovableSocket, PeerLinkHandler } from './peerLink.ts';
import type { Pipe, PipeHandler } from './pipe.ts';
import { type MuxPipe, type PipeFrame, PipeMux } from './pipeMux.ts';

export class LinkSockets {
  readonly #mux: PipeMux;
  readonly #movable = new WeakMap<MuxPipe, MovableSocket>();

  /** `opens` is true at exactly one of the two ends. */
  constructor(
    opens: boolean,
    handler: Pick<PeerLinkHandler, 'incoming'>,
    post: (frames: readonly PipeFrame[]) => void,
  ) {
    this.#mux = new PipeMux({ post }, opens ? 'first' : 'second', ({ port }, pipe) => {
      const socket: MigratablePipe = new MigratablePipe(pipe, {
        message: (message) => inner.message(message),
        closed: (reason) => inner.closed(reason),
        take: (channel) => inner.take?.(channel) ?? false,
      });
      this.#movable.set(pipe, { port, socket, isKnownToPeer: true });
      const inner = handler.incoming(port, socket);
      inner.take?.(null);
      return socket.oldHandler;
    });
  }

  get count(): number {
    return this.#mux.pipes.size;
  }

  /** The sockets that can migrate, keyed by ids that both ends share. */
  get movable(): ReadonlyMap<number, MovableSocket> {
    const movable = new Map<number, MovableSocket>();
    for (const [id, pipe] of this.#mux.pipes) {
      const socket = this.#movable.get(pipe);
      if (socket !== undefined) movable.set(id, socket);
    }
    return movable;
  }

  open(port: Port, handler: PipeHandler): Pipe {
    handler.take?.(null);
    // The link already identifies both servers, so the header's ids are unused.
    const pipe: MuxPipe = this.#mux.open(
      { port, to: 0, from: 0 },
      {
        message: (message) => {
          movable.isKnownToPeer = true;
          socket.oldHandler.message(message);
        },
        closed: (reason) => socket.oldHandler.closed(reason),
      },
    );
    const socket = new MigratablePipe(pipe, handler);
    const movable = { port, socket, isKnownToPeer: false };
    this.#movable.set(pipe, movable);
    return socket;
  }

  received(frames: unknown): void {
    this.#mux.received(frames);
  }

  end(reason: string): void {
    this.#mux.end(reason);
  }
}
