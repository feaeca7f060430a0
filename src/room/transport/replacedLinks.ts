/**
 * Links that a better link to the same tab has replaced. A socket needs its old link to migrate, so each link stays
 * open until its sockets have migrated or closed, or it is dead. The initiator tries each migration once per new link.
 */

import type { MigratablePipe } from './migratablePipe.ts';
import { type MigrationId, type PeerLink, TICK_MS } from './peerLink.ts';
import type { Pipe, PipeHandler } from './pipe.ts';

/** A link, and its id in signalling. */
export interface NamedLink {
  readonly id: string;
  readonly link: PeerLink;
}

export class ReplacedLinks {
  /**
   * For each replaced link, the number of ticks in which it has been silent although another link
   * to the same tab got a keep-alive. The link's own keep-alive resets the count.
   */
  readonly #links = new Map<NamedLink, number>();
  /** The link to which each socket's last migration was started. */
  readonly #movedTo = new WeakMap<MigratablePipe, string>();
  #moveCount = 0;
  #isHeardElsewhere = false;

  add(link: NamedLink): void {
    this.#links.set(link, 0);
  }

  /** Removes a link that is back in use, without closing it. */
  delete(link: NamedLink): void {
    this.#links.delete(link);
  }

  /** Moves the sockets of all replaced links to this one. */
  moveSocketsTo({ id, link }: NamedLink): void {
    for (const old of this.#links.keys()) {
      for (const [number, { port, socket, isKnownToPeer }] of old.link.movable) {
        // The new link can overtake the frame that opens the socket. The peer would then refuse the
        // migration, and the socket would stay on the old link permanently. So wait for a later
        // tick.
        if (!isKnownToPeer) continue;
        if (this.#movedTo.get(socket) === id || !socket.canMove) continue;
        this.#movedTo.set(socket, id);
        const name: MigrationId = `${old.id}/${number}/${++this.#moveCount}/${port}`;
        const way: Pipe = link.open(
          name,
          socket.moveTo(name, () => way),
        );
      }
    }
  }

  /**
   * Handles a migration that the peer started. This end may not have replaced the old link yet, so the links in `inUse`
   * are searched too. Returns null if there is no such socket.
   */
  socketMoved(name: string, way: Pipe, inUse: readonly (NamedLink | null)[]): PipeHandler | null {
    const [id, number] = name.split('/');
    const old = [...this.#links.keys(), ...inUse].find((link) => link?.id === id)?.link;
    const socket = old?.movable.get(Number(number))?.socket;
    return socket?.canMove === true ? socket.moveTo(name, () => way) : null;
  }

  sendControl(text: string): void {
    for (const { link } of this.#links.keys()) link.sendControl(text);
  }

  /** Records a keep-alive on any link to the other tab. */
  heard(on: PeerLink): void {
    const old = [...this.#links.keys()].find(({ link }) => link === on);
    if (old === undefined) this.#isHeardElsewhere = true;
    else this.#links.set(old, 0);
  }

  /**
   * Closes the links that have no sockets left or are dead. Call once per tick. A tick counts
   * towards `timeoutMs` only if the other tab was heard on another link. Otherwise a busy tab,
   * which is silent on all links, would lose a working link.
   */
  closeUnusedAndDead(timeoutMs: number): void {
    for (const [old, count] of this.#links) {
      const missedCount = this.#isHeardElsewhere ? count + 1 : count;
      // Keep a link with unacknowledged frames open. A paused tab may have missed the marker that
      // completes a socket's migration.
      const isUnused = old.link.pipeCount === 0 && old.link.hasUnacknowledged !== true;
      if (isUnused || missedCount * TICK_MS >= timeoutMs) this.#close(old);
      else this.#links.set(old, missedCount);
    }
    this.#isHeardElsewhere = false;
  }

  close(): void {
    for (const old of this.#links.keys()) this.#close(old);
  }

  #close(old: NamedLink): void {
    this.#links.delete(old);
    old.link.close();
  }
}
