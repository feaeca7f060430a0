/**
 * The socket interface used by the core. TCP and WebRTC implement the same model: listen, connect,
 * and an ordered byte stream with backpressure that closes once, with a reason.
 */

/** One of a server's three ports. Each network maps it to a TCP port or a data channel label. */
export type Port = 'election' | 'quorum' | 'client';

/**
 * `host:port` as in a `server.N` line. The core compares, prints and returns it, but never parses
 * it.
 */
export type Address = string;

export interface Network {
  /**
   * Listens on one of this server's ports. `accept` is called for each incoming connection and
   * returns its handler. `failed` is called once if the port cannot be opened (no connection is
   * accepted then) or if the listener stops unexpectedly.
   */
  listen(
    port: Port,
    address: Address,
    accept: (connection: Connection) => ConnectionHandler,
    failed: (reason: string) => void,
  ): Listener;
  /** On a network with TLS, like `listen` for a client port that accepts only TLS. */
  readonly listenSecurely?:
    | ((
        address: Address,
        accept: (connection: Connection) => ConnectionHandler,
        failed: (reason: string) => void,
      ) => Listener)
    | undefined;
  /**
   * Opens a connection and reports the result through `opened` or `closed`, never synchronously.
   * The network applies its own timeout (`DIAL_TIMEOUT`); the caller may close earlier.
   */
  connect(address: Address, port: Port, handler: ConnectionHandler): Connection;
  /** On a network with host names, looks up this one in the background, so that `connect` works if DNS fails later. */
  prefetchHost?(host: string): void;
}

export interface Listener {
  /** Stops accepting. Connections that are already accepted stay open. */
  close(): void;
}

/** Callbacks run one at a time, and never synchronously from a `Connection` method. */
export interface ConnectionHandler {
  /** An outgoing connection has reached its peer, and starts a TLS or SASL handshake. With both, it is called twice. */
  handshakeStarted?(): void;
  /** An outgoing connection is established. Not called for incoming ones, which start out open. */
  opened(): void;
  /** The next bytes of the stream, split at any point. The handler owns them. */
  received(bytes: Uint8Array): void;
  /** The send queue is empty again after `write` returned false. */
  drained(): void;
  /** Over TCP, the peer has finished sending. This side then stays open until `proceed` is called. */
  halfClosed?(proceed: () => void): void;
  /**
   * The final callback: the peer closed the connection, it broke, or it failed to open. Not called
   * after a local `close` or `destroy`.
   */
  closed(reason: CloseReason): void;
}

export interface Connection {
  /** Unique within this server instance. Identifies the connection in probe events. */
  readonly id: number;
  /** The other end, for logs, `cons` and the `ip` authentication scheme. */
  readonly remoteAddress: Address;
  /**
   * On an accepted TLS connection, the subject of the peer's verified certificate in RFC 2253 form.
   * It is set before the first bytes are received.
   */
  readonly certificateSubject?: string | undefined;
  /** Bytes queued here that the transport has not taken yet. */
  readonly bufferedBytes: number;
  /** On a network with host names, runs `task` once the dialled name has been looked up, which may be at once. */
  afterLookup?(task: () => void): void;
  /**
   * Queues bytes for sending; allowed before `opened`. The caller must not modify them afterwards.
   * If it returns false, wait for `drained` before sending bulk data.
   */
  write(bytes: Uint8Array): boolean;
  /**
   * Suspends `received` until `resume`, which applies backpressure to the peer. A graceful close is
   * also deferred until `resume`, so a reply can still reach a peer that has half-closed the
   * connection, as in TCP.
   */
  pause(): void;
  resume(): void;
  /** Flushes queued bytes, then closes gracefully. The handler is not called again. */
  close(): void;
  /** Closes immediately and discards queued bytes. The handler is not called again. */
  destroy(): void;
}

export type CloseReason =
  /** The peer closed the connection gracefully. */
  | { readonly kind: 'ended' }
  /** The connection broke: reset, lost link, or a message over a limit. */
  | {
      readonly kind: 'broken';
      readonly message: string;
      readonly tlsFailure?: TlsFailure;
      /** The peer completed our TLS handshake and sent nothing. In TLS 1.3, it may have rejected our certificate. */
      readonly followsTlsHandshake?: true;
    }
  /** The SASL handshake failed, so this side closed the connection. */
  | { readonly kind: 'authFailed'; readonly message: string }
  /** The connection never opened: no listener, no such server, or a connect timeout. */
  | { readonly kind: 'refused'; readonly message: string; readonly tlsFailure?: TlsFailure };

/** A failed TLS handshake. `mismatch` means that certificates or settings are at fault, so a retry fails too. */
type TlsFailure = 'mismatch' | 'other';

export const isFailedHandshake = (reason: CloseReason): boolean =>
  reason.kind === 'authFailed' || (reason.kind !== 'ended' && reason.tlsFailure !== undefined);
