/** The transport interface of the election. It hides connection handling from the algorithm. */

import type { Sid } from '../wire/ids.ts';

export interface ElectionChannel {
  /** Starts listening and delivers every incoming message to `receiver`. */
  start(receiver: MessageReceiver): void;
  /**
   * Sends a message (without its length prefix), connecting first if necessary. Never fails: a
   * message that cannot be sent yet is queued, replacing any older one. A message to this server is
   * delivered asynchronously.
   */
  toSend(sid: Sid, message: Uint8Array): void;
  /** Whether at least one known server has no pending message. */
  haveDelivered(): boolean;
  /** Connects to every server that has a send queue but no connection. */
  connectAll(): void;
  /**
   * Call when a local election ends. During an election, servers dial each other simultaneously and
   * replace their own connections. After it, a closed connection means that the peer is gone.
   */
  electionEnded(): void;
  /**
   * Whether the server is presumed down: its connection was stable (old enough, or open when the
   * last election ended) and then closed, and it has not tried to reconnect.
   */
  hasLost(sid: Sid): boolean;
  /** Whether a connection to the server has completed its handshake, or is just being replaced at our request. */
  connectedToPeer(sid: Sid): boolean;
  /** Whether a message waits in the server's send queue. */
  hasUnsent(sid: Sid): boolean;
  /** Call after a reconfiguration. Moves the election port if its address has changed. */
  membersChanged(): void;
  /** Closes all listeners and connections. No callbacks follow. */
  halt(): void;
}

export interface MessageReceiver {
  /**
   * Handles a message from server `from`. Returns null, or an error message if it violates the
   * protocol, in which case the connection is closed.
   */
  received(from: Sid, message: Uint8Array): string | null;
  /**
   * Called when a message is written to a connection. A replaced message is never written, and the
   * latest message is written again on each new connection.
   */
  sent(to: Sid, message: Uint8Array): void;
  /**
   * Called when {@link ElectionChannel.hasLost} becomes true for a server, possibly from within
   * {@link ElectionChannel.toSend}.
   */
  lost(sid: Sid): void;
}
