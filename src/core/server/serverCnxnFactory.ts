/**
 * The client port (`ServerCnxnFactory`). It accepts connections, indexes them by session and hands
 * them to the current server. It outlives the roles, and answers only four-letter words while there
 * is none.
 */

import { assert } from '../base/assert.ts';
import { ServerMetrics } from '../base/serverMetrics.ts';
import type { Address, Connection, ConnectionHandler } from '../ports/network.ts';
import type { World } from '../ports/world.ts';
import type { SessionId } from '../wire/ids.ts';
import { encodeUtf8 } from '../wire/utf8.ts';
import type { WordPolicy } from '../config/writePolicy.ts';
import { type ClientAddresses, ClientPorts } from './clientPorts.ts';
import { ExpiryQueue } from './expiryQueue.ts';
import { runFourLetterWord, decodeFourLetterWord } from './fourLetterWords.ts';
import { ServerCnxn, type DisconnectReason } from './serverCnxn.ts';
import { SESSIONLESS_CNXN_TIMEOUT_MS } from './serverLimits.ts';
import { formatJavaDate } from './textFormat.ts';
import { EndOfTurnQueue } from './turn.ts';
import type { ZooKeeperServer } from './zooKeeperServer.ts';

export interface FileDescriptors {
  readonly openCount: number;
  readonly maxCount: number;
}

export interface ServerCnxnFactoryOptions extends ClientAddresses {
  /** Maximum number of connections from one host to each port; 0 for no limit. */
  readonly maxClientCnxns: number;
  /**
   * Four-letter words that are answered; `*` allows all. ZooKeeper's default is only `srvr`.
   */
  readonly fourLetterWordWhitelist: readonly string[];
  readonly wordPolicy?: WordPolicy | undefined;
  /** The version in `srvr` and `mntr`: see `versionText`. */
  readonly version: string;
  /** The values of `dataDir` and `dataLogDir` in `conf`. */
  readonly dataDir: string;
  readonly dataLogDir: string;
  /** The name and value pairs that `envi` prints after the version. */
  readonly environment: readonly (readonly [name: string, value: string])[];
  /** Counts the process's file descriptors, on a host that can. */
  readonly fileDescriptors?: (() => FileDescriptors) | undefined;
}

const LOOPBACK = /^(127\.|::1$|(0:){7}1$)/;

type ListenState = 'initial' | 'listening' | 'shutdown';

export class ServerCnxnFactory {
  readonly world: World;
  readonly options: ServerCnxnFactoryOptions;
  /** The server's metrics, which it shares with its database. */
  readonly metrics = new ServerMetrics();
  /** Batches the replies and log flushes of one event. */
  readonly turn = new EndOfTurnQueue();
  readonly #cnxns = new Set<ServerCnxn>();
  readonly #sessions = new Map<SessionId, ServerCnxn>();
  readonly #countsByHost = new Map<string, number>();
  readonly #expiryQueue: ExpiryQueue<ServerCnxn>;
  readonly #ports: ClientPorts;
  #state: ListenState = 'initial';
  #server: ZooKeeperServer | null = null;
  /** For the log: why a server that is part of a quorum refuses clients. The next `setServer` clears it. */
  whyNotServing: string | null = null;

  constructor(world: World, options: ServerCnxnFactoryOptions) {
    this.world = world;
    this.options = options;
    this.#ports = new ClientPorts(world, options, (connection, isSecurePort) =>
      this.#accept(connection, isSecurePort),
    );
    this.#expiryQueue = new ExpiryQueue(world.clock, SESSIONLESS_CNXN_TIMEOUT_MS, (cnxns) => {
      this.#expire(cnxns);
    });
  }

  /** Starts to listen. `failed` is called if a port cannot be opened or is lost. */
  start(failed: (reason: string) => void): void {
    assert(this.#state === 'initial', 'the client port has already been started');
    this.#state = 'listening';
    this.#expiryQueue.start();
    this.#ports.open(failed);
  }

  /** The current addresses. Those in `options` applied at the start. */
  get addresses(): ClientAddresses {
    return this.#ports.addresses;
  }

  /** Applies a reconfiguration. As in ZooKeeper, a port that moves keeps its connections, and one that closes does not. */
  reconfigure(addresses: ClientAddresses): void {
    this.#ports.change(addresses);
    for (const cnxn of [...this.#cnxns]) {
      const address = cnxn.isSecurePort ? addresses.secureClientAddress : addresses.clientAddress;
      if (address === null) cnxn.closeAfterReplies('server_shutdown');
    }
  }

  /** Stops listening and closes all connections. */
  shutdown(): void {
    this.#state = 'shutdown';
    this.#ports.close();
    this.#server = null;
    this.#expiryQueue.stop();
    this.#closeAll();
  }

  /** The serving role, if it is running. */
  get server(): ZooKeeperServer | null {
    return this.#server?.isRunning() === true ? this.#server : null;
  }

  /** Sets the current server, or null for none, and closes all existing connections. */
  setServer(server: ZooKeeperServer | null): void {
    this.whyNotServing = null;
    if (this.#server === server) return;
    this.#server = server;
    this.#closeAll();
  }

  /** Closes all connections, but lets the replies that were already written arrive. */
  closeAllAfterReplies(): void {
    for (const cnxn of [...this.#cnxns]) cnxn.closeAfterReplies('server_shutdown');
  }

  /** Closes each connection with this probability, from 0 to 1, and returns how many it closed. Sessions stay. */
  shedConnections(probability: number): number {
    const shed = [...this.#cnxns].filter(() => this.world.random.uint32() < probability * 2 ** 32);
    for (const cnxn of shed) cnxn.close('shed_connections_command');
    return shed.length;
  }

  /** Runs `task` and then sends its replies, in one write for each connection. */
  coalesceReplies(task: () => void): void {
    this.turn.run(task);
  }

  get cnxns(): ReadonlySet<ServerCnxn> {
    return this.#cnxns;
  }

  addSession(sessionId: SessionId, cnxn: ServerCnxn): void {
    this.#sessions.set(sessionId, cnxn);
  }

  /** Closes the session's connection; returns false if it is not on this server. */
  closeSession(sessionId: SessionId, reason: DisconnectReason): boolean {
    const cnxn = this.#sessions.get(sessionId);
    if (cnxn === undefined) return false;
    cnxn.close(reason);
    return true;
  }

  /** Restarts the connection's timeout after it has sent something. */
  touch(cnxn: ServerCnxn): void {
    this.#expiryQueue.update(cnxn, cnxn.sessionTimeoutMs);
  }

  removeCnxn(
    cnxn: ServerCnxn,
    reason: DisconnectReason,
    by: 'us' | 'them',
    detail: string | null,
  ): void {
    this.#cnxns.delete(cnxn);
    this.#expiryQueue.remove(cnxn);
    if (this.#sessions.get(cnxn.sessionId) === cnxn) this.#sessions.delete(cnxn.sessionId);
    this.#countHost(hostKey(cnxn.hostAddress, cnxn.isSecurePort), -1);
    this.#emitClosed(cnxn.connection, reason, by, detail);
  }

  #emitClosed(
    { id, remoteAddress }: Connection,
    reason: DisconnectReason | 'too_many_connections',
    by: 'us' | 'them',
    detail: string | null,
  ): void {
    const { probe } = this.world;
    if (!probe.watches('connection')) return;
    probe.emit({
      topic: 'connection',
      type: 'closed',
      connection: id,
      port: 'client',
      reason,
      by,
      remote: remoteAddress,
      ...(detail === null ? {} : { detail }),
    });
  }

  #accept(connection: Connection, isSecurePort: boolean): ConnectionHandler {
    const hostAddress = hostOf(connection.remoteAddress);
    const { maxClientCnxns } = this.options;
    const key = hostKey(hostAddress, isSecurePort);
    const count = this.#countsByHost.get(key) ?? 0;
    if (this.#state !== 'listening' || (maxClientCnxns > 0 && count >= maxClientCnxns)) {
      this.metrics.counters.connection_rejected += 1;
      connection.destroy();
      const detail = `it has ${count} connections, and maxClientCnxns allows no more`;
      if (this.#state === 'listening') {
        this.#emitClosed(connection, 'too_many_connections', 'us', detail);
      }
      return REFUSED;
    }
    this.#countHost(key, 1);
    const plainCounts = isSecurePort ? undefined : this.server?.serverStats.plainConnectionCounts;
    if (plainCounts !== undefined)
      plainCounts[LOOPBACK.test(hostAddress) ? 'local' : 'remote'] += 1;
    const cnxn = new ServerCnxn(this, connection, hostAddress, isSecurePort);
    this.#cnxns.add(cnxn);
    this.touch(cnxn);
    const { probe } = this.world;
    if (probe.watches('connection')) {
      probe.emit({
        topic: 'connection',
        type: 'opened',
        connection: connection.id,
        port: 'client',
        direction: 'accepted',
        remote: connection.remoteAddress,
      });
    }
    return cnxn;
  }

  #countHost(key: string, change: number): void {
    const count = (this.#countsByHost.get(key) ?? 0) + change;
    if (count > 0) this.#countsByHost.set(key, count);
    else this.#countsByHost.delete(key);
  }

  #closeAll(): void {
    for (const cnxn of [...this.#cnxns]) cnxn.close('server_shutdown');
  }

  #expire(cnxns: ReadonlySet<ServerCnxn>): void {
    for (const cnxn of [...cnxns]) {
      this.metrics.counters.sessionless_connections_expired += 1;
      const detail = `it did not ask for a session within ${SESSIONLESS_CNXN_TIMEOUT_MS} ms`;
      cnxn.close('connection_expired', cnxn.sessionId === 0n ? detail : null);
    }
  }

  /**
   * Returns true if the first four bytes of the connection are a four-letter word. The connection
   * then gets the answer and is closed.
   */
  answerFourLetterWord(cnxn: ServerCnxn, firstInt: number): boolean {
    const word = decodeFourLetterWord(firstInt);
    if (word === null) return false;
    cnxn.packetReceived(4);
    cnxn.disableReceive();
    const reply = (text: string): void => cnxn.sendTextAndClose(encodeUtf8(text));
    const refusal = this.options.wordPolicy?.(cnxn.hostAddress, word) ?? null;
    if (refusal === null) runFourLetterWord(this, word, cnxn.isSecurePort, reply);
    else reply(refusal);
    return true;
  }

  /** The lines of `dump` below `Connections dump:`. */
  dumpLines(): readonly string[] {
    const buckets = this.#expiryQueue.buckets();
    const lines = [`Connections Sets (${buckets.length})/(${this.#expiryQueue.size}):`];
    for (const [expiryMs, cnxns] of buckets) {
      lines.push(`${cnxns.size} expire at ${formatJavaDate(this.world.clock, expiryMs)}:`);
      for (const cnxn of cnxns) lines.push(`\t${cnxn.dumpText()}`);
    }
    return lines;
  }
}

/**
 * The `host` in `host:port`, without the brackets of IPv6. An address in another form is returned
 * unchanged.
 */
function hostOf(address: Address): string {
  const colon = address.lastIndexOf(':');
  const host = colon === -1 ? address : address.slice(0, colon);
  return host.startsWith('[') && host.endsWith(']') ? host.slice(1, -1) : host;
}

const hostKey = (hostAddress: string, isSecurePort: boolean): string =>
  isSecurePort ? `secure ${hostAddress}` : hostAddress;

const REFUSED: ConnectionHandler = {
  opened: () => undefined,
  received: () => undefined,
  drained: () => undefined,
  closed: () => undefined,
};
