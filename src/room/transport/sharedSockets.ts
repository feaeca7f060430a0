/**
 * The relay sockets that share one connection to the room server. A browser opens WebSockets slowly and allows only
 * about 250, so a server cannot afford one for each phone.
 */

import { concatBytes } from '@noble/hashes/utils.js';
import { MAX_FRAME_BYTES, type OpenRelaySocket, type RelaySocketHandler } from './relaySocket.ts';
import {
  decodeRecords,
  encodeRecords,
  MAX_RECORD_BYTES,
  type SharedRecord,
} from './sharedRecords.ts';

const MAX_PART_COUNT = Math.ceil(MAX_FRAME_BYTES / MAX_RECORD_BYTES);

export class SharedSockets {
  readonly #sockets = new Map<
    string,
    { readonly handler: RelaySocketHandler; readonly parts: Uint8Array[] }
  >();
  /**
   * The records to send at the end of the current task. Until the connection is up, the queue holds
   * only `open` and `close` records.
   */
  #queued: SharedRecord[] = [];
  #send: ((message: Uint8Array<ArrayBuffer>) => void) | null = null;

  /** Whether the room server is connected and supports shared sockets. */
  get isUp(): boolean {
    return this.#send !== null;
  }

  readonly open: OpenRelaySocket = (link, handler) => {
    this.#sockets.set(link, { handler, parts: [] });
    this.#push({ kind: 'open', link });
    return {
      // A constant is enough here. `bufferedBytes` only throttles events, and these sockets lead to
      // clients, which receive no events.
      bufferedBytes: 0,
      send: (frame) => {
        for (let at = 0; at < frame.length; at += MAX_RECORD_BYTES) {
          const end = at + MAX_RECORD_BYTES;
          this.#push({
            kind: end < frame.length ? 'part' : 'last',
            link,
            bytes: frame.subarray(at, end),
          });
        }
      },
      close: () => {
        if (this.#sockets.delete(link)) this.#push({ kind: 'close', link });
      },
    };
  };

  connected(send: (message: Uint8Array<ArrayBuffer>) => void): void {
    this.#send = send;
    this.#flush();
  }

  /** Closes every socket. */
  disconnected(reason: string): void {
    const sockets = [...this.#sockets.values()];
    this.#send = null;
    this.#queued = [];
    this.#sockets.clear();
    for (const { handler } of sockets) handler.closed(reason);
  }

  received(message: Uint8Array): void {
    const records = decodeRecords(message);
    if (records === null) return this.disconnected('the room server sent a malformed message');
    for (const { kind, link, bytes } of records) {
      const socket = this.#sockets.get(link);
      if (socket === undefined) continue;
      const { handler, parts } = socket;
      if (kind === 'open') handler.joined();
      else if (kind === 'last') handler.message(concatBytes(...parts.splice(0), bytes));
      else if (kind === 'part' && parts.length < MAX_PART_COUNT) parts.push(bytes);
      else {
        this.#sockets.delete(link);
        if (kind === 'part') this.#push({ kind: 'close', link });
        handler.closed(
          kind === 'part' ? 'the other end sent a frame over the limit' : 'the other end has left',
        );
      }
    }
  }

  #push(record: SharedRecord): void {
    if (this.#queued.push(record) === 1) queueMicrotask(() => this.#flush());
  }

  #flush(): void {
    if (this.#send === null) return;
    for (const message of encodeRecords(this.#queued.splice(0))) this.#send(message);
  }
}
