/**
 * The transport below a socket in a tab. A pipe carries messages (bytes or short strings) in order, and closes once.
 * Data channels, a BroadcastChannel between two tabs, and the bridge between page and Worker all provide pipes.
 */

export type PipeMessage = Uint8Array | string;

export interface PipeHandler {
  message(message: PipeMessage): void;
  /** Called last. Not called after our own `close`. `reason` is shown to users. */
  closed(reason: string): void;
  /**
   * Offers the pipe's data channel to the handler, once, before any message. The handler returns
   * true if it has transferred the channel to a Worker. After that, only `closed` is called.
   * `channel` is null if the pipe has no data channel; it may get one later by migrating to a
   * better link.
   */
  take?(channel: RTCDataChannel | null): boolean;
  /** The other end is listening. Only data channels report this. */
  ready?(): void;
}

export interface Pipe {
  /** Sends a string, or at most {@link MAX_PIPE_MESSAGE_BYTES}. The caller must not modify the bytes afterwards. */
  send(message: PipeMessage): void;
  /** Messages already sent still arrive. Nothing more is sent or received. */
  close(): void;
}

/**
 * Maximum message size. Chromium's data channels accept 262,144 bytes, but 64 KiB works in every browser and delays
 * other sockets less.
 */
export const MAX_PIPE_MESSAGE_BYTES = 64 * 1024;

/** Copies the message if it is a view of a larger buffer, because `postMessage` would send the whole buffer. */
export function copyIfPartialView(message: PipeMessage): PipeMessage {
  if (typeof message === 'string' || message.length === message.buffer.byteLength) return message;
  return message.slice();
}

/**
 * Returns the bytes backed by a plain `ArrayBuffer`, as the DOM's types require. Copies only if the buffer is shared.
 */
export function withArrayBuffer(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  return bytes.buffer instanceof ArrayBuffer
    ? new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    : new Uint8Array(bytes);
}

/** Closes an incoming pipe that nobody can handle. */
export function refusePipe(pipe: Pipe): PipeHandler {
  pipe.close();
  return { message: () => {}, closed: () => {} };
}

/** Returns a pipe that fails, because that server is not in the room. */
export function unreachablePipe(sid: number, handler: PipeHandler): Pipe {
  queueMicrotask(() => handler.closed(`no tab of this room is server ${sid} now`));
  return { send: () => {}, close: () => {} };
}
