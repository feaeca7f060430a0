/**
 * One end of a socket that can migrate to a better link while in use. Each end sends a marker as its last message on
 * the old path, then continues on the new one. Messages on the new path are buffered until the peer's marker arrives.
 * So nothing is lost, reordered or duplicated; if a path breaks during the migration, the socket breaks.
 *
 * A handler may transfer the new path's data channel to its Worker. It then performs the migration there with its own
 * MigratablePipe, and this one only forwards messages and watches for both markers.
 */

import type { Pipe, PipeHandler, PipeMessage } from './pipe.ts';

/** Prefix of a marker. No socket message starts with it. */
const MARK = 'm';

interface Move {
  readonly mark: string;
  readonly way: () => Pipe;
  /** The handler has taken over the data channel. */
  isTaken: boolean;
  /** We have sent our marker. */
  left: boolean;
  /** The peer's marker has arrived. */
  followed: boolean;
  /** Messages received on the new path before the peer's marker. Bounded by the sending socket's window. */
  early: PipeMessage[];
  /** Why the new path closed, if it did before the peer's marker arrived. */
  ended: string | null;
}

export class MigratablePipe implements Pipe {
  readonly #old: Pipe;
  readonly #leaveOld: () => void;
  #handler: PipeHandler | null;
  #move: Move | null = null;
  #over = false;

  /** `leaveOld` is called when the migration is complete. By default it closes the old path. */
  constructor(old: Pipe, handler: PipeHandler, leaveOld = (): void => old.close()) {
    this.#old = old;
    this.#handler = handler;
    this.#leaveOld = leaveOld;
  }

  /** Receives the old path's events. */
  readonly oldHandler: PipeHandler = {
    message: (message) => this.#received(message),
    closed: (reason) => this.#end(reason),
  };

  /**
   * Whether a migration can start. False after an earlier attempt, unless that attempt's new path
   * closed before either end had switched to it.
   */
  get canMove(): boolean {
    const move = this.#move;
    if (move === null) return !this.#over;
    return !this.#over && move.ended !== null && !move.left && !move.followed;
  }

  /**
   * Starts a migration; requires {@link canMove}. `name` identifies the attempt at both ends. Returns the handler for
   * the new path. Nothing changes until the peer listens there, so a tab that does not support migration is unaffected.
   */
  moveTo(name: string, way: () => Pipe): PipeHandler {
    const move: Move = {
      mark: MARK + name,
      way,
      isTaken: false,
      left: false,
      followed: false,
      early: [],
      ended: null,
    };
    this.#move = move;
    return {
      take: (channel) => (move.isTaken = this.#handler?.take?.(channel) ?? false),
      ready: () => this.#leave(move),
      message: (message) => {
        if (move.followed) this.#handler?.message(message);
        else move.early.push(message);
      },
      closed: (reason) => {
        if (move.followed || move.isTaken) this.#end(reason);
        else move.ended = reason;
      },
    };
  }

  send(message: PipeMessage): void {
    const move = this.#move;
    if (move === null || !move.left || move.isTaken) this.#old.send(message);
    else move.way().send(message);
    if (move?.isTaken === true && message === move.mark) {
      move.left = true;
      this.#maybeMoved();
    }
  }

  close(): void {
    if (this.#over) return;
    this.#handler = null;
    const move = this.#move;
    // If we have sent our marker and the peer's marker has not arrived, close only the new path.
    // The old path must still deliver our marker. The peer then either closes the old path or sends
    // its own marker.
    if (move === null || !move.left || move.followed) this.#finish();
    else move.way().close();
  }

  #leave(move: Move): void {
    if (this.#over || move !== this.#move || move.isTaken) return;
    this.#old.send(move.mark);
    move.left = true;
    this.#maybeMoved();
  }

  #received(message: PipeMessage): void {
    const move = this.#move;
    if (typeof message !== 'string' || !message.startsWith(MARK)) this.#handler?.message(message);
    else if (message === move?.mark) this.#followed(move);
    else this.#end('the other side left for a way that is not there');
  }

  #followed(move: Move): void {
    move.followed = true;
    if (move.isTaken) this.#handler?.message(move.mark);
    for (const message of move.early.splice(0)) this.#handler?.message(message);
    if (move.ended !== null) this.#end(move.ended);
    else if (this.#handler === null) this.#finish();
    else this.#maybeMoved();
  }

  #maybeMoved(): void {
    if (this.#move?.left === true && this.#move.followed) this.#leaveOld();
  }

  #end(reason: string): void {
    const handler = this.#handler;
    this.#finish();
    handler?.closed(reason);
  }

  #finish(): void {
    if (this.#over) return;
    this.#over = true;
    this.#handler = null;
    this.#old.close();
    this.#move?.way().close();
  }
}
