/** The `Network` port over TCP. It carries bytes and does not interpret them. */

import type { LookupAddress } from 'node:dns';
import { createServer, isIP, type Server, type Socket } from 'node:net';
import { ConfigError } from '../../core/config/configError.ts';
import { ANY_IPV4_HOST, parsePort, splitHostAndPorts } from '../../core/config/hostPort.ts';
import type {
  Address,
  Connection,
  ConnectionHandler,
  Listener,
  Network,
  Port,
} from '../../core/ports/network.ts';
import { dial, HostLookups } from './hostLookups.ts';
import { setImmediate } from './realTimers.ts';
import { TcpConnection } from './tcpConnection.ts';
import { type Handshake, HandshakeConnection } from './tls/handshakeConnection.ts';
import { explainListenError } from './listenError.ts';

/** The error codes that mean IPv6 is unavailable or disabled. */
const NO_IPV6: ReadonlySet<string> = new Set(['EAFNOSUPPORT', 'EADDRNOTAVAIL', 'EINVAL']);

const LINK_LOCAL = /^fe[89ab].:/i;

/** A server that was closed during its lookup must not take the port from its successor, which gets the same answer. */
const closedServers = new WeakSet<Server>();

/** A port that is bound before `listen` is called. */
interface ReservedPort {
  readonly server: Server;
  /** Connections accepted before `listen`. They are paused. */
  readonly waiting: Socket[];
}

/** Chooses the TLS handshake for a connection. Null means plaintext. */
export interface TransportSecurity {
  accepting(port: Port): Handshake | null;
  /**
   * Only a server's security has this.
   * @throws ConfigError if the stores for clients are missing or cannot be loaded
   */
  acceptingSecureClients?(): Handshake;
  connecting(host: string): Handshake | null;
}

export class TcpNetwork implements Network {
  protected readonly lookups = new HostLookups('connect');
  readonly #ownLookups = new HostLookups('listen');
  readonly #security: TransportSecurity | null;
  readonly #tcpKeepAlive: boolean;
  readonly #reserved = new Map<Address, ReservedPort>();
  #connectionCount = 0;

  /** `tcpKeepAlive` applies to election connections, which are idle while there is a leader. */
  constructor(security: TransportSecurity | null = null, { tcpKeepAlive = false } = {}) {
    this.#tcpKeepAlive = tcpKeepAlive;
    this.#security = security;
  }

  /**
   * Binds a port ahead of {@link listen}. Until then, connections wait and the port does not keep
   * the process alive. Rejects with the reason that `listen` would pass to `failed`. Resolves with the
   * address to listen on, in which port 0 is replaced by the port that the system chose.
   * Listening on any other address gives up the reservations.
   */
  reserve(address: Address): Promise<Address> {
    return new Promise((resolve, reject) => {
      const waiting: Socket[] = [];
      const server = openPort(address, this.#ownLookups, (socket) => waiting.push(socket), reject);
      server.once('listening', () => {
        const bound = server.address();
        const chosen =
          typeof bound === 'object' && bound !== null
            ? address.replace(/:0$/, `:${bound.port}`)
            : address;
        this.#reserved.set(chosen, { server: server.unref(), waiting });
        resolve(chosen);
      });
    });
  }

  listen(
    port: Port,
    address: Address,
    accept: (connection: Connection) => ConnectionHandler,
    failed: (reason: string) => void,
  ): Listener {
    return this.#listen(port, address, this.#security?.accepting(port) ?? null, accept, failed);
  }

  listenSecurely(
    address: Address,
    accept: (connection: Connection) => ConnectionHandler,
    failed: (reason: string) => void,
  ): Listener {
    try {
      const handshake = this.#security?.acceptingSecureClients?.();
      if (handshake === undefined) throw new ConfigError(null, 'this server has no TLS');
      return this.#listen('client', address, handshake, accept, failed);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      setImmediate(() => failed(error.message));
      return { close: () => {} };
    }
  }

  #listen(
    port: Port,
    address: Address,
    handshake: Handshake | null,
    accept: (connection: Connection) => ConnectionHandler,
    failed: (reason: string) => void,
  ): Listener {
    const connected = (socket: Socket): void => {
      this.#setKeepAlive(socket, port);
      const connection =
        handshake === null
          ? new TcpConnection(this.#nextId(), socket, true)
          : new HandshakeConnection(this.#nextId(), socket, handshake);
      connection.handle(accept(connection));
    };
    // A saved reconfiguration may have closed a client port, or moved it to the same number on another interface.
    if (!this.#reserved.has(address)) this.#closeReserved();
    const server =
      this.#takeReserved(address, connected) ??
      openPort(address, this.#ownLookups, connected, ({ message }) => failed(message));
    return { close: () => closeServer(server) };
  }

  #closeReserved(): void {
    for (const { server, waiting } of this.#reserved.values()) {
      closeServer(server);
      for (const socket of waiting) socket.destroy();
    }
    this.#reserved.clear();
  }

  #takeReserved(address: Address, connected: (socket: Socket) => void): Server | null {
    const reserved = this.#reserved.get(address);
    if (reserved === undefined) return null;
    this.#reserved.delete(address);
    const { server, waiting } = reserved;
    server.ref().removeAllListeners('connection').on('connection', connected);
    // Deferred, so that `listen` returns before `accept` is called.
    setImmediate(() => waiting.forEach(connected));
    return server;
  }

  /** `ips` replaces the lookup of the host name. TLS still verifies the name. */
  connect(
    address: Address,
    kind: Port,
    handler: ConnectionHandler,
    ips?: readonly LookupAddress[],
  ): Connection {
    const { host, port } = splitAddress(address);
    const socket = dial(host, port, (done) => {
      if (ips === undefined) this.lookups.lookUp(host, done);
      else setImmediate(() => done(null, ips));
    });
    this.#setKeepAlive(socket, kind);
    const handshake = this.#security?.connecting(host) ?? null;
    const connection =
      handshake === null
        ? new TcpConnection(this.#nextId(), socket, false, address)
        : new HandshakeConnection(this.#nextId(), socket, handshake, address);
    connection.handle(handler);
    return connection;
  }

  prefetchHost(host: string): void {
    // The name may not exist yet. A dial looks it up again, and reports a failure.
    if (isIP(host) === 0) this.lookups.lookUp(host, () => {});
  }

  /** Without a delay, the operating system's settings apply, as in Java. */
  #setKeepAlive(socket: Socket, port: Port): void {
    if (this.#tcpKeepAlive && port === 'election') socket.setKeepAlive(true);
  }

  #nextId(): number {
    this.#connectionCount += 1;
    return this.#connectionCount;
  }
}

function openPort(
  address: Address,
  lookups: HostLookups,
  connected: (socket: Socket) => void,
  failed: (error: Error) => void,
): Server {
  const { host, port } = splitAddress(address);
  const options = { noDelay: true, pauseOnConnect: true, allowHalfOpen: true };
  const server = createServer(options, connected);
  const fail = (error: Error): void =>
    failed(new Error(`cannot listen on ${address}: ${explainListenError(error)}`));
  server.once('listening', () => {
    server.removeAllListeners('error');
    // A connection could not be accepted, for example because the process has too many files open. The port stays
    // open.
    server.on('error', () => undefined);
  });
  const listenAt = (ip: string): void => void server.once('error', fail).listen({ host: ip, port });
  if (host === ANY_IPV4_HOST) listenOnAll(server, port, fail);
  else if (isIP(host) !== 0) listenAt(host);
  else {
    lookups.lookUp(host, (error, records) => {
      if (closedServers.has(server)) return;
      if (error !== null) return fail(error);
      // As in Node's own choice, a link-local address is the last resort.
      const record = records.find((each) => !LINK_LOCAL.test(each.address)) ?? records[0];
      listenAt(record?.address ?? host);
    });
  }
  return server;
}

/** Listens on all IPv6 addresses too, as Java does, unless the machine has no IPv6. */
export function listenOnAll(server: Server, port: number, failed: (error: Error) => void): void {
  server.once('error', (error: NodeJS.ErrnoException) => {
    if (!NO_IPV6.has(error.code ?? '')) failed(error);
    else server.once('error', failed).listen({ host: ANY_IPV4_HOST, port });
  });
  server.listen({ host: '::', port });
}

function closeServer(server: Server): void {
  closedServers.add(server);
  server.removeAllListeners('connection');
  if (server.listening) server.close();
  else server.once('listening', () => server.close());
}

export function splitAddress(address: Address): { host: string; port: number } {
  const [host, text = ''] = splitHostAndPorts(address) ?? [];
  const port = text === '0' ? 0 : parsePort(text);
  if (host === undefined || port === null) {
    throw new Error(`"${address}" is not an address: it takes host:port, as in 127.0.0.1:2888`);
  }
  return { host, port };
}
