/**
 * The `Network` port over pipes, used by a server in its Worker (through the page) and by the page's own client
 * (through its links). It handles sockets and ports; the code that opens a pipe decides where it leads.
 */

import type { Clock, Timer } from '../../core/ports/clock.ts';
import type {
  Address,
  Connection,
  ConnectionHandler,
  Listener,
  Network,
  Port,
} from '../../core/ports/network.ts';
import { VIEWER_ID } from '../../events/recording/index.ts';
import { formatSeatHost, parseSeatAddress, ANY_SERVER } from '../membership/seats/seats.ts';
import { ByteSocket } from './byteSocket.ts';
import type { Pipe, PipeHandler } from './pipe.ts';
import { type PipeHeader, SEATLESS, TRUSTED_SEATLESS } from './pipeMux.ts';

/**
 * How long an incoming connection waits for a listener. A follower often dials its new leader just before the leader
 * listens. TCP would refuse it, and ZooKeeper would wait 100 ms before retrying.
 */
const LISTENER_WAIT_MS = 250;
const MAX_BACKLOG_COUNT = 64;
/**
 * The address of a guest page. It has the same host as the page that admitted the guest, and
 * therefore the same rights.
 */
const GUEST_ADDRESS = `${remoteOf(0)}:guest`;

/** An incoming connection to a port that has no listener yet. */
interface PendingConnection {
  readonly port: Port;
  readonly socket: ByteSocket;
  readonly timer: Timer;
}

interface Acceptor {
  readonly accept: (connection: Connection) => ConnectionHandler;
}

export class PipeNetwork implements Network {
  readonly #open: (header: PipeHeader, handler: PipeHandler) => Pipe;
  readonly #self: number;
  readonly #clock: Pick<Clock, 'after'>;
  readonly #acceptors = new Map<Port, Acceptor>();
  readonly #backlog = new Set<PendingConnection>();
  #nextConnection = 1;

  /** `self` is the local sid, or 0 for a client in the page. */
  constructor(
    self: number,
    open: (header: PipeHeader, handler: PipeHandler) => Pipe,
    clock: Pick<Clock, 'after'>,
  ) {
    this.#self = self;
    this.#open = open;
    this.#clock = clock;
  }

  listen(
    port: Port,
    _address: Address,
    accept: (connection: Connection) => ConnectionHandler,
    failed: (reason: string) => void,
  ): Listener {
    if (this.#acceptors.has(port)) {
      queueMicrotask(() => failed(`the ${port} port of this server is taken already`));
      return { close: () => {} };
    }
    const acceptor = { accept };
    this.#acceptors.set(port, acceptor);
    queueMicrotask(() => this.#acceptBacklog(port));
    return {
      close: () => {
        if (this.#acceptors.get(port) === acceptor) this.#acceptors.delete(port);
      },
    };
  }

  connect(address: Address, port: Port, handler: ConnectionHandler): Connection {
    const socket = new ByteSocket(this.#nextConnection++, address, handler);
    const to = address === ANY_SERVER ? VIEWER_ID : parseSeatAddress(address);
    if (to === null) {
      queueMicrotask(() =>
        socket.pipeHandler.closed(
          `"${address}" is not the address of a server in a room (tab-1, ...)`,
        ),
      );
    } else {
      socket.attach(this.#open({ port, to, from: this.#self }, socket.pipeHandler));
    }
    return socket;
  }

  /** Handles an incoming connection. */
  incoming(header: PipeHeader, pipe: Pipe): PipeHandler {
    const remote = header.isGuest === true ? GUEST_ADDRESS : remoteOf(header.from);
    const socket = new ByteSocket(this.#nextConnection++, remote, null);
    socket.attach(pipe);
    const acceptor = this.#acceptors.get(header.port);
    if (acceptor === undefined) this.#addToBacklog(header, socket);
    else socket.accept(acceptor.accept(socket));
    return socket.pipeHandler;
  }

  #addToBacklog({ port, to }: PipeHeader, socket: ByteSocket): void {
    const refusal = `server ${to} does not listen on its ${port} port`;
    if (this.#backlog.size >= MAX_BACKLOG_COUNT) {
      socket.refuse(refusal);
      return;
    }
    socket.pause();
    const timer = this.#clock.after(LISTENER_WAIT_MS, () => {
      this.#backlog.delete(pending);
      socket.refuse(refusal);
    });
    const pending = { port, socket, timer };
    this.#backlog.add(pending);
  }

  #acceptBacklog(port: Port): void {
    const acceptor = this.#acceptors.get(port);
    if (acceptor === undefined) return;
    for (const pending of this.#backlog) {
      if (pending.port !== port) continue;
      this.#backlog.delete(pending);
      pending.timer.cancel();
      pending.socket.accept(acceptor.accept(pending.socket));
      pending.socket.resume();
    }
  }
}

export function remoteOf(from: number): Address {
  if (from === TRUSTED_SEATLESS) return 'trusted-client';
  if (from === SEATLESS) return 'client';
  if (from === VIEWER_ID) return 'viewer';
  return from === 0 ? 'page' : formatSeatHost(from);
}
