/**
 * Multiplexes pipes over one message port: between page and Worker, or between two tabs over a BroadcastChannel.
 * Everything sent in one turn of the event loop is batched, since the cost per message dominates.
 */

import type { Port } from '../../core/ports/network.ts';
import { copyIfPartialView, type Pipe, type PipeHandler, type PipeMessage } from './pipe.ts';

/** Sent when a pipe is opened. */
export interface PipeHeader {
  readonly port: Port;
  /** The destination sid. */
  readonly to: number;
  /** The source sid, 0 for the page's own client, or {@link SEATLESS}. */
  readonly from: number;
  /** The page opens the pipe on behalf of a page from another origin. */
  readonly isGuest?: boolean;
}

/** The source id of a member without a seat. */
export const SEATLESS = -1;
/** The source id of a member without a seat that has proven its link's right to vote. */
export const TRUSTED_SEATLESS = -2;

/** Whether the connection stays in one tab: from a server to itself, or from its page. It uses no link. */
export const isLocalPipe = ({ to, from }: PipeHeader): boolean => from === to || from === 0;

export type PipeFrame =
  | readonly ['open', number, PipeHeader]
  /** Sent by the page to reroute the pipe: over this data channel, or through the page if null. */
  | readonly ['way', number, RTCDataChannel | null]
  | readonly ['message', number, PipeMessage]
  /** Closes the pipe with a reason to show to users, or with null for a normal close. */
  | readonly ['close', number, string | null];

/** A port that frames can be posted to, such as a `MessagePort`. */
export interface FramePort {
  post(frames: readonly PipeFrame[], transfer: Transferable[]): void;
}

/**
 * Minimum size at which a buffer that we own is transferred instead of copied. For small buffers, a transfer takes 22
 * us and a copy only 7 us.
 */
const TRANSFER_FROM_BYTES = 16 * 1024;
const MAX_PIPE_COUNT = 4096;

export class PipeMux {
  readonly #port: FramePort;
  /** One end uses even numbers and the other odd ones, so that both can open pipes at once. */
  #nextId: number;
  readonly #pipes = new Map<number, MuxPipe>();
  readonly #incoming: (header: PipeHeader, pipe: MuxPipe) => PipeHandler | null;
  #frames: PipeFrame[] = [];
  #transfer: Transferable[] = [];

  /** `incoming` returns the handler for each pipe that the other end opens, or null to refuse it. */
  constructor(
    port: FramePort,
    side: 'first' | 'second',
    incoming: (header: PipeHeader, pipe: MuxPipe) => PipeHandler | null,
  ) {
    this.#port = port;
    this.#nextId = side === 'first' ? 1 : 2;
    this.#incoming = incoming;
  }

  /** The open pipes, keyed by ids that both ends share. */
  get pipes(): ReadonlyMap<number, MuxPipe> {
    return this.#pipes;
  }

  open(header: PipeHeader, handler: PipeHandler): MuxPipe {
    const id = this.#nextId;
    this.#nextId += 2;
    this.#push(['open', id, header]);
    const pipe = this.#makePipe(id);
    pipe.handler = handler;
    return pipe;
  }

  /** Handles a message from the port. It comes from the same origin, but is checked, since the build may differ. */
  received(frames: unknown): void {
    if (!Array.isArray(frames)) return;
    for (const frame of frames) {
      if (!Array.isArray(frame)) continue;
      const [kind, id, payload]: unknown[] = frame;
      if (typeof id !== 'number') continue;
      if (kind === 'open') this.#receivedOpen(id, payload);
      else if (kind === 'message') this.#receivedMessage(id, payload);
      else if (kind === 'close') this.#receivedClose(id, payload);
      else if (kind === 'way') this.#receivedWay(id, payload);
    }
  }

  /** Closes every pipe with `reason`. Call when the port is gone. */
  end(reason: string): void {
    const pipes = [...this.#pipes.values()];
    this.#pipes.clear();
    for (const pipe of pipes) pipe.handler?.closed(reason);
  }

  #receivedOpen(id: number, header: unknown): void {
    if (!isHeader(header) || this.#pipes.has(id)) return;
    const pipe = this.#makePipe(id);
    const handler = this.#pipes.size > MAX_PIPE_COUNT ? null : this.#incoming(header, pipe);
    if (handler === null) pipe.close();
    else pipe.handler = handler;
  }

  #receivedMessage(id: number, message: unknown): void {
    if (typeof message !== 'string' && !(message instanceof Uint8Array)) return;
    this.#pipes.get(id)?.handler?.message(message);
  }

  #receivedWay(id: number, channel: unknown): void {
    const handler = this.#pipes.get(id)?.handler;
    if (channel === null) handler?.take?.(null);
    if (channel === null || !(channel instanceof RTCDataChannel)) return;
    // The pipe was refused or closed while its data channel was being transferred. Close the
    // channel, because nothing else can notify the other tab.
    if (handler === undefined) channel.close();
    else handler?.take?.(channel);
  }

  #receivedClose(id: number, reason: unknown): void {
    const pipe = this.#pipes.get(id);
    if (pipe === undefined) return;
    this.#pipes.delete(id);
    pipe.handler?.closed(
      typeof reason === 'string' ? reason : 'the other side closed the connection',
    );
  }

  #makePipe(id: number): MuxPipe {
    const pipe = new MuxPipe(
      (message, ours) => {
        if (this.#pipes.has(id)) this.#pushMessage(id, message, ours);
      },
      (reason) => {
        if (this.#pipes.delete(id)) this.#push(['close', id, reason]);
      },
      (channel) => this.#pushWay(id, channel),
    );
    this.#pipes.set(id, pipe);
    return pipe;
  }

  #pushMessage(id: number, message: PipeMessage, ours: boolean): void {
    if (ours && typeof message !== 'string' && mayMove(message)) {
      this.#transfer.push(message.buffer);
    }
    this.#push(['message', id, copyIfPartialView(message)]);
  }

  /** Returns false if this browser cannot transfer data channels to a Worker. */
  #pushWay(id: number, channel: RTCDataChannel | null): boolean {
    if (channel !== null) {
      this.#flush();
      try {
        this.#port.post([['way', id, channel]], [channel]);
        return true;
      } catch (error) {
        if (!(error instanceof DOMException) || error.name !== 'DataCloneError') throw error;
      }
    }
    this.#push(['way', id, null]);
    return false;
  }

  #push(frame: PipeFrame): void {
    this.#frames.push(frame);
    if (this.#frames.length === 1) queueMicrotask(() => this.#flush());
  }

  #flush(): void {
    if (this.#frames.length === 0) return;
    const frames = this.#frames;
    const transfer = this.#transfer;
    this.#frames = [];
    this.#transfer = [];
    this.#port.post(frames, transfer);
  }
}

/** A pipe of a {@link PipeMux}. It can also close with a reason, and transfer bytes instead of copying them. */
export class MuxPipe implements Pipe {
  handler: PipeHandler | null = null;
  readonly #send: (message: PipeMessage, ours: boolean) => void;
  readonly #close: (reason: string | null) => void;
  readonly #move: (channel: RTCDataChannel | null) => boolean;

  constructor(
    send: (message: PipeMessage, ours: boolean) => void,
    close: (reason: string | null) => void,
    move: (channel: RTCDataChannel | null) => boolean,
  ) {
    this.#send = send;
    this.#close = close;
    this.#move = move;
  }

  send(message: PipeMessage): void {
    this.#send(message, false);
  }

  /** Sends bytes by transferring their whole buffer. The caller must own it and cannot use it afterwards. */
  give(message: PipeMessage): void {
    this.#send(message, true);
  }

  /**
   * Transfers the data channel to the other end, which uses it instead of this pipe. Returns whether that succeeded.
   */
  move(channel: RTCDataChannel | null): boolean {
    return this.#move(channel);
  }

  close(): void {
    this.#close(null);
  }

  fail(reason: string): void {
    this.#close(reason);
  }
}

/** Only a whole buffer can be transferred. A BroadcastChannel delivers a large write as several views of one buffer. */
function mayMove(bytes: Uint8Array): boolean {
  return bytes.length >= TRANSFER_FROM_BYTES && bytes.length === bytes.buffer.byteLength;
}

function isHeader(value: unknown): value is PipeHeader {
  if (typeof value !== 'object' || value === null) return false;
  if (!('port' in value) || !('to' in value) || !('from' in value)) return false;
  return isPort(value.port) && typeof value.to === 'number' && typeof value.from === 'number';
}

export function isPort(value: unknown): value is Port {
  return value === 'election' || value === 'quorum' || value === 'client';
}
