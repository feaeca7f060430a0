/** A TCP socket that reads and writes the frames of ZooKeeper's client protocol. */

import { connect, type Socket } from 'node:net';
import { FrameReader, LENGTH_BYTES } from '../../../../client/frameReader.ts';
import { JuteError } from '../../../../core/wire/jute.ts';

/** Far above any usual `jute.maxbuffer`, so that the server's limit is the one that applies. */
const MAX_FRAME_BYTES = 256 * 1024 * 1024;

export interface FrameHandler {
  received(frame: Uint8Array): void;
  closed(): void;
  /** `received` threw for a reason other than malformed bytes. */
  failed(error: unknown): void;
}

export function dial(address: string): Socket {
  const [host = '', port] = address.split(':');
  const socket = connect({ host, port: Number(port), noDelay: true });
  return socket.on('error', () => socket.destroy());
}

export class FrameSocket {
  readonly #socket: Socket;
  #isOpen = true;

  constructor(socket: Socket, handler: FrameHandler) {
    this.#socket = socket;
    const frames = new FrameReader(MAX_FRAME_BYTES);
    socket.on('data', (bytes: Buffer) => {
      if (!this.#isOpen) return;
      frames.push(bytes);
      try {
        for (let frame = frames.next(); frame !== null && this.#isOpen; frame = frames.next()) {
          handler.received(frame);
        }
      } catch (error) {
        // Close the connection, as a server does when it receives malformed bytes.
        socket.destroy();
        if (!(error instanceof JuteError)) handler.failed(error);
      }
    });
    socket.once('close', () => {
      if (this.#isOpen) handler.closed();
    });
  }

  /** Pauses `source` while this socket's buffer is full. */
  write(frame: Uint8Array, source: FrameSocket | null): void {
    if (!this.#socket.writable) return;
    const length = Buffer.alloc(LENGTH_BYTES);
    length.writeInt32BE(frame.length);
    const hasRoom = this.#socket.write(Buffer.concat([length, frame]));
    if (hasRoom || source === null || source.#socket.isPaused()) return;
    source.#socket.pause();
    this.#socket.once('drain', () => source.#socket.resume());
  }

  /** Flushes what has been written. The handler is not called again. */
  close(): void {
    this.#isOpen = false;
    this.#socket.resume().end();
  }
}
