/** Applies faults to the pipes of one run of a member's server: delays what they receive, and breaks them. */

import { readInitiator, readNewSession } from '../../faults/handshake.ts';
import type { ServerFaults } from '../../faults/serverFaults.ts';
import type { FaultyConnections } from '../../faults/serverInstance.ts';
import type { Pipe, PipeHandler, PipeMessage } from '../transport/pipe.ts';
import type { PipeHeader } from '../transport/pipeMux.ts';

interface OpenPipe {
  readonly port: PipeHeader['port'];
  /** The server at the other end, or 0 for the page. */
  readonly other: number;
  /** The first message in each direction. One of them holds a client's session id. */
  firstReceived?: Uint8Array;
  firstSent?: Uint8Array;
}

const bytesOf = (message: PipeMessage): Uint8Array | null =>
  typeof message === 'string' ? null : message;

export class GatedPipes implements FaultyConnections {
  readonly #faults: ServerFaults;
  /** Each open pipe, with a function that closes it at both ends. */
  readonly #open = new Map<OpenPipe, () => void>();
  #hasEnded = false;

  constructor(faults: ServerFaults) {
    this.#faults = faults;
  }

  accept(
    { port, from }: PipeHeader,
    pipe: Pipe,
    accept: (tracked: Pipe) => PipeHandler,
  ): PipeHandler {
    const open: OpenPipe = { port, other: from };
    const gate = (inner: Pipe): PipeHandler =>
      this.#gate(open, () => inner, accept(this.#track(open, inner)));
    return port === 'client' ? this.#delayClient(pipe, gate) : gate(pipe);
  }

  dial({ port, to }: PipeHeader, handler: PipeHandler, dial: (gated: PipeHandler) => Pipe): Pipe {
    const open: OpenPipe = { port, other: to };
    const pipe: Pipe = dial(this.#gate(open, () => pipe, handler));
    return this.#track(open, pipe);
  }

  break(server: number): void {
    this.#cut(({ port, other }) => port !== 'client' && other === server);
  }

  cutOffChanged(): void {
    this.#cut((open) => this.#isCutOffClient(open));
  }

  end(): void {
    this.#hasEnded = true;
    this.#cut(() => true);
  }

  /**
   * Delays a client's pipe. The socket's flow control messages are delayed too, which limits the
   * queued data.
   */
  #delayClient(pipe: Pipe, accept: (delayed: Pipe) => PipeHandler): PipeHandler {
    const traffic = this.#faults.clients.open();
    const handler = accept({
      send: (message) => traffic.fromServer(bytesOf(message), () => pipe.send(message)),
      close: () => traffic.closedByServer(() => pipe.close()),
    });
    return {
      message: (message) => traffic.fromClient(bytesOf(message), () => handler.message(message)),
      closed: (reason) => traffic.closedByClient(() => handler.closed(reason)),
    };
  }

  #cut(matches: (open: OpenPipe) => boolean): void {
    for (const [open, cut] of [...this.#open]) if (matches(open)) cut();
  }

  #isCutOffClient({ port, firstReceived, firstSent }: OpenPipe): boolean {
    if (port !== 'client' || firstReceived === undefined) return false;
    const session =
      readInitiator(firstReceived, port) ??
      (firstSent === undefined ? null : readNewSession(firstSent));
    return session !== null && this.#faults.isCutOff(session);
  }

  /** Records the first message that the server sends, and forgets the pipe when the server closes it. */
  #track(open: OpenPipe, pipe: Pipe): Pipe {
    return {
      send: (message) => {
        if (typeof message !== 'string') open.firstSent ??= message;
        pipe.send(message);
      },
      close: () => {
        this.#open.delete(open);
        pipe.close();
      },
    };
  }

  #gate(open: OpenPipe, pipe: () => Pipe, handler: PipeHandler): PipeHandler {
    let isOver = false;
    const deliver = (call: () => void, from = open.other): void => {
      if (!this.#hasEnded) this.#faults.pass(call, from);
    };
    // The pipe stays in `#open` while a fault delays its close, so that a `break` can still drop
    // the messages that are queued before the close.
    const closed = (reason: string): void =>
      deliver(() => {
        this.#open.delete(open);
        if (!isOver) handler.closed(reason);
      });
    const cut = (): void => {
      isOver = true;
      this.#open.delete(open);
      pipe().close();
      deliver(() => handler.closed('a fault has cut this connection'), 0);
    };
    this.#open.set(open, cut);
    return {
      message: (message) => {
        if (open.firstReceived === undefined && typeof message !== 'string') {
          open.firstReceived = message;
          if (this.#isCutOffClient(open)) return cut();
        }
        deliver(() => isOver || handler.message(message));
      },
      closed,
    };
  }
}
