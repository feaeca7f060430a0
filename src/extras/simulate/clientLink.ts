/** A client's `Network`. It matches requests and replies with calls, and can lose them or cut the client off. */

import { LENGTH_BYTES } from '../../client/frameReader.ts';
import type { Connection, ConnectionHandler, Listener, Network } from '../../core/ports/network.ts';
import { readReplyHeader, readRequestHeader } from '../../core/wire/connectRecords.ts';
import { ErrorCode } from '../../core/wire/errorCodes.ts';
import { JuteReader } from '../../core/wire/jute.ts';
import { OpCode, Xid } from '../../core/wire/opCodes.ts';
import { readWatcherEvent, type WatcherEvent } from '../../core/wire/watchRecords.ts';
import type { SimWorld } from '../../platform/sim/simWorld.ts';
import { concat, MessageBuffer } from './messageBuffer.ts';
import type { Call } from './trace.ts';

export interface LinkListener {
  /** Whether new connections must fail. */
  isUnreachable(): boolean;
  /** Called just before the client's code runs. */
  enter(): void;
  /** Called before a request is written. If the listener cuts the link, the request is lost. */
  sending(call: Call): void;
  /** Called before a reply is delivered. If the listener cuts the link, the reply is lost. */
  replying(call: Call): void;
  delivered(call: Call): void;
  watchFired(event: WatcherEvent): void;
}

/** One connection, as the client sees it. */
interface Socket {
  /** Null if the connection was attempted during an outage. */
  real: Connection | null;
  readonly handler: ConnectionHandler;
  readonly address: string;
  readonly replies: MessageBuffer;
  readonly sent: Map<number, Call>;
  /** The first frame in each direction is the handshake, which has no header. */
  hasSession: boolean;
  /** True once the connection drops all data, in both directions. */
  isCut: boolean;
}

const measureFrame = (view: DataView, offset: number): number | null =>
  offset + LENGTH_BYTES > view.byteLength ? null : LENGTH_BYTES + view.getInt32(offset);

const bodyOf = (frame: Uint8Array): JuteReader => new JuteReader(frame.subarray(LENGTH_BYTES));

export class ClientLink implements Network {
  readonly #world: SimWorld;
  readonly #listener: LinkListener;
  /** Requests that the client has accepted but not sent, in order. */
  #unsent: Call[] = [];
  #nextUnsent = 0;
  #socket: Socket | null = null;

  constructor(world: SimWorld, listener: LinkListener) {
    this.#world = world;
    this.#listener = listener;
  }

  /** The address of the server that has accepted the session on the current connection. */
  get address(): string | null {
    return this.#socket?.hasSession === true ? this.#socket.address : null;
  }

  /** Announces a request that the client is about to send. */
  expect(call: Call): void {
    if (this.#nextUnsent === this.#unsent.length) {
      this.#unsent = [];
      this.#nextUnsent = 0;
    }
    this.#unsent.push(call);
  }

  /** Makes the current connection drop all data. With `reset`, both ends also see the connection break. */
  cut(how: 'reset' | 'silent'): void {
    const socket = this.#socket;
    if (socket === null || socket.isCut) return;
    socket.isCut = true;
    if (how === 'silent') return;
    socket.real?.destroy();
    this.#closeSoon(socket, 'broken', 'connection reset by peer');
  }

  listen(): Listener {
    throw new Error('a client does not listen');
  }

  connect(address: string, port: 'client', handler: ConnectionHandler): Connection {
    const isCut = this.#listener.isUnreachable();
    const socket: Socket = {
      real: null,
      handler,
      address,
      replies: new MessageBuffer(measureFrame),
      sent: new Map(),
      hasSession: false,
      isCut,
    };
    this.#socket = socket;
    const forward = (task: () => void): void => {
      if (socket.isCut) return;
      this.#listener.enter();
      task();
    };
    if (isCut) this.#closeSoon(socket, 'refused', 'the network is unreachable');
    else {
      socket.real = this.#world.network.connect(address, port, {
        opened: () => forward(() => handler.opened()),
        received: (bytes) => this.#received(socket, bytes),
        drained: () => forward(() => handler.drained()),
        closed: (reason) => forward(() => handler.closed(reason)),
      });
    }
    const close = (): void => {
      // If the link is cut, leave the server's end open. The server cannot learn that the client
      // has closed the connection.
      if (!socket.isCut) socket.real?.destroy();
      socket.isCut = true;
      if (this.#socket === socket) this.#socket = null;
    };
    return {
      id: socket.real?.id ?? 0,
      remoteAddress: address,
      bufferedBytes: 0,
      write: (frame) => this.#write(socket, frame),
      pause: () => socket.real?.pause(),
      resume: () => socket.real?.resume(),
      close,
      destroy: close,
    };
  }

  #closeSoon(socket: Socket, kind: 'broken' | 'refused', message: string): void {
    this.#world.clock.soon(() => {
      if (this.#socket !== socket) return;
      this.#listener.enter();
      socket.handler.closed({ kind, message });
    });
  }

  /** Sends one frame. This relies on the client writing exactly one frame at a time. */
  #write(socket: Socket, frame: Uint8Array): boolean {
    if (socket.hasSession) {
      const { xid, type } = readRequestHeader(bodyOf(frame));
      const call = xid > 0 && type !== OpCode.closeSession ? this.#takeUnsent() : undefined;
      if (call !== undefined && !socket.isCut) {
        socket.sent.set(xid, call);
        this.#listener.sending(call);
      }
    }
    return socket.isCut || socket.real === null || socket.real.write(frame);
  }

  /** Returns the next call that is waiting to be sent. Calls that failed before they could be sent are skipped. */
  #takeUnsent(): Call | undefined {
    while (this.#nextUnsent < this.#unsent.length) {
      const call = this.#unsent[this.#nextUnsent++];
      if (call?.end === null) return call;
    }
    return undefined;
  }

  #received(socket: Socket, bytes: Uint8Array): void {
    if (socket.isCut) return;
    const frames: Uint8Array[] = [];
    const answered: Call[] = [];
    let isOnlyPings = true;
    for (const frame of socket.replies.push(bytes)) {
      isOnlyPings &&= socket.hasSession && bodyOf(frame).int() === Xid.PING;
      if (!isOnlyPings) this.#listener.enter();
      if (socket.hasSession) this.#inspect(socket, frame, answered);
      socket.hasSession = true;
      if (socket.isCut) break;
      frames.push(frame);
    }
    // If a fault has just paused the client, `clock.run` delays the delivery until the client resumes.
    this.#world.clock.run(() => {
      if (this.#socket !== socket || frames.length === 0) return;
      if (!isOnlyPings) this.#listener.enter();
      socket.handler.received(concat(frames));
      for (const call of answered) this.#listener.delivered(call);
    });
  }

  #inspect(socket: Socket, frame: Uint8Array, answered: Call[]): void {
    const body = bodyOf(frame);
    const { xid, err } = readReplyHeader(body);
    if (xid === Xid.NOTIFICATION) return this.#listener.watchFired(readWatcherEvent(body));
    const call = socket.sent.get(xid);
    if (call === undefined) return;
    socket.sent.delete(xid);
    this.#listener.replying(call);
    if (!socket.isCut) return void answered.push(call);
    // A multi that was rolled back reports that in its results, not in its header.
    const ok = err === ErrorCode.Ok && (call.method !== 'multi' || body.int() !== OpCode.error);
    call.lostReply = { ok, path: ok && call.method.startsWith('create') ? body.string() : null };
  }
}
