/**
 * Links between two tabs that a better one has replaced. Each stays until the sockets on it have moved or ended. The higher
 * sid moves them, once to each link.
 */

import type { MovingPipe } from './movingPipe.ts';
import type { MoveName, PeerLink } from './peerLink.ts';
import type { Pipe, PipeHandler } from './pipe.ts';

/** A link, and its id in signalling. */
export interface NamedLink {
  readonly id: string;
  readonly link: PeerLink;
}

export class ReplacedLinks {
  readonly #links = new Set<NamedLink>();
  /** The link to which each socket was told to move. */
  readonly #movedTo = new WeakMap<MovingPipe, string>();
  #moveCount = 0;

  add(link: NamedLink): void {
    this.#links.add(link);
  }

  /** This link is in use again. */
  delete(link: NamedLink): void {
    this.#links.delete(link);
  }

  /** Moves the sockets of all replaced links to this one. */
  moveSocketsTo({ id, link }: NamedLink): void {
    for (const old of this.#links) {
      for (const [number, socket] of old.link.movable) {
        if (this.#movedTo.get(socket) === id || !socket.canMove) continue;
        this.#movedTo.set(socket, id);
        const name: MoveName = `${old.id}/${number}/${++this.#moveCount}`;
        const way: Pipe = link.open(
          name,
          socket.moveTo(name, () => way),
        );
      }
    }
  }

  /** The other end moves a socket of ours. Here its old link may still be one `inUse`. Null: there is no such socket. */
  socketMoved(name: string, way: Pipe, inUse: readonly (NamedLink | null)[]): PipeHandler | null {
    const [id, number] = name.split('/');
    const old = [...this.#links, ...inUse].find((link) => link?.id === id)?.link;
    const socket = old?.movable.get(Number(number));
    return socket?.canMove === true ? socket.moveTo(name, () => way) : null;
  }

  closeUnused(): void {
    for (const old of this.#links) if (old.link.pipeCount === 0) this.#close(old);
  }

  close(): void {
    for (const old of this.#links) this.#close(old);
  }

  #close(old: NamedLink): void {
    this.#links.delete(old);
    old.link.close();
  }
}
