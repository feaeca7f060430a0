/**
 * ZooKeeper's limits on a client port, applied at a test's bridge. A room's servers cannot apply them, because their pages
 * and the fixtures need connections and four-letter words of their own.
 */

import { joinBytes } from '../../core/base/joinBytes.ts';
import type { Address, Connection, ConnectionHandler, Network } from '../../core/ports/network.ts';
import { decodeFourLetterWord } from '../../core/server/fourLetterWords.ts';
import { encodeUtf8 } from '../../core/wire/utf8.ts';
import { nodeClock } from '../../platform/node/nodeClock.ts';
import { parseSeatAddress } from '../../room/membership/seats/seats.ts';

type Dialler = Pick<Network, 'connect'>;

export interface BridgeLimits {
  /** For each server; 0 for no limit. All clients of a bridge have one address. */
  readonly maxClientCnxns: number;
  readonly answersOnlySrvr: boolean;
  refused(server: number): void;
}

const WORD_BYTES = 4;

export function limitClients(inner: Dialler, limits: BridgeLimits): Dialler {
  const openByServer = new Map<number, Set<Connection>>();
  return {
    connect: (address, port, handler) => {
      const server = parseSeatAddress(address) ?? 0;
      const open = openByServer.get(server) ?? new Set();
      openByServer.set(server, open);
      const limited = new LimitedConnection(address, handler, limits.answersOnlySrvr, open);
      if (limits.maxClientCnxns > 0 && open.size >= limits.maxClientCnxns) {
        limits.refused(server);
        limited.refuse(null);
      } else limited.open((wrapped) => inner.connect(address, port, wrapped));
      return limited;
    },
  };
}

class LimitedConnection implements Connection {
  readonly remoteAddress: Address;
  /** The server's connections, which include this one while it is open. */
  readonly #siblings: Set<Connection>;
  #handler: ConnectionHandler | null;
  #inner: Connection | null = null;
  /** The bytes that may still become a four-letter word. Null once they need no check. */
  #start: Uint8Array | null;

  constructor(
    address: Address,
    handler: ConnectionHandler,
    checksWords: boolean,
    siblings: Set<Connection>,
  ) {
    this.remoteAddress = address;
    this.#handler = handler;
    this.#start = checksWords ? new Uint8Array(0) : null;
    this.#siblings = siblings;
  }

  get id(): number {
    return this.#inner?.id ?? 0;
  }

  get bufferedBytes(): number {
    return this.#inner?.bufferedBytes ?? 0;
  }

  open(connect: (handler: ConnectionHandler) => Connection): void {
    this.#siblings.add(this);
    this.#inner = connect({
      opened: () => this.#handler?.opened(),
      received: (bytes) => this.#handler?.received(bytes),
      drained: () => this.#handler?.drained(),
      closed: (reason) => {
        this.#siblings.delete(this);
        this.#handler?.closed(reason);
      },
    });
  }

  /** Ends the connection in the server's place, after this answer. */
  refuse(answer: string | null): void {
    this.#release()?.close();
    // A handler must not be called in the middle of its own call.
    nodeClock.soon(() => {
      if (answer !== null) this.#handler?.received(encodeUtf8(answer));
      this.#handler?.closed({ kind: 'ended' });
    });
  }

  write(bytes: Uint8Array): boolean {
    if (this.#start === null || this.#inner === null) return this.#inner?.write(bytes) ?? true;
    const start = joinBytes([this.#start, bytes]);
    this.#start = start.length < WORD_BYTES ? start : null;
    if (this.#start !== null) return true;
    const word = decodeFourLetterWord(new DataView(start.buffer, start.byteOffset).getInt32(0));
    if (word === null || word === 'srvr') return this.#inner.write(start);
    this.refuse(`${word} is not executed because it is not in the whitelist.\n`);
    return true;
  }

  pause(): void {
    this.#inner?.pause();
  }

  resume(): void {
    this.#inner?.resume();
  }

  close(): void {
    this.#handler = null;
    this.#release()?.close();
  }

  destroy(): void {
    this.#handler = null;
    this.#release()?.destroy();
  }

  #release(): Connection | null {
    const inner = this.#inner;
    this.#inner = null;
    this.#siblings.delete(this);
    return inner;
  }
}
