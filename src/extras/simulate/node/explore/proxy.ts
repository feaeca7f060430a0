/** The ports that the command connects to: one in front of each server, and the fault-free admin port. */

import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { explainListenError } from '../../../../platform/node/listenError.ts';
import type { Ensemble } from '../../../../testing/ensemble.ts';
import { ClientRelay } from './clientRelay.ts';
import { dial } from './frameSocket.ts';
import type { RunFilm } from './runFilm.ts';
import type { RunLog } from './runLog.ts';
import { WriteGate } from './writeGate.ts';

const HOST = '127.0.0.1';
const TLS_HANDSHAKE = 0x16;

export class FaultProxy {
  adminHosts = '';
  /**
   * Resolves with an error if the proxy cannot do its job, as when the command uses TLS. The run then has no valid
   * result.
   */
  readonly failed: Promise<unknown>;
  #fail: (error: unknown) => void = () => {};
  readonly #ensemble: Ensemble;
  readonly #log: RunLog;
  readonly #gate: WriteGate;
  readonly #film: RunFilm;
  readonly #listeners: Server[] = [];
  readonly #sockets = new Set<Socket>();
  readonly #adminRelays = new Set<ClientRelay>();
  /** Maps each server's own address to the address of its proxy port. */
  readonly #addresses = new Map<string, string>();
  /** Admin sessions use the leader, so that a check sees every committed write. */
  #leader = 0;
  #outage: Promise<void> | null = null;

  constructor(ensemble: Ensemble, log: RunLog, film: RunFilm) {
    this.#ensemble = ensemble;
    this.#log = log;
    this.#gate = new WriteGate(log);
    this.#film = film;
    this.failed = new Promise((resolve) => (this.#fail = resolve));
  }

  get hosts(): string {
    return [...this.#addresses.values()].join(',');
  }

  /** `firstPort` is 0 for any free ports. */
  async start(firstPort: number): Promise<void> {
    this.#leader = await this.#ensemble.leader();
    for (const [index, server] of this.#ensemble.servers.entries()) {
      const address = await this.#listen(firstPort === 0 ? 0 : firstPort + index, server);
      this.#addresses.set(this.#ensemble.clientAddress(server), address);
    }
    this.adminHosts = await this.#listen(0, null);
  }

  async close(): Promise<void> {
    const closed = this.#listeners.map((listener) => once(listener.close(), 'close'));
    for (const socket of this.#sockets) socket.destroy();
    await Promise.all([...closed, this.#outage]);
  }

  /** `server` is null for the admin port. */
  async #listen(port: number, server: number | null): Promise<string> {
    const listener = createServer({ noDelay: true }, (socket) => {
      this.#sockets.add(socket);
      socket.on('error', () => socket.destroy());
      socket.once('close', () => this.#sockets.delete(socket));
      socket.once('data', (bytes: Buffer) => {
        socket.pause().unshift(bytes);
        this.#accept(socket, bytes[0], server);
        socket.resume();
      });
    });
    await once(listener.listen(port, HOST), 'listening').catch((cause: unknown) => {
      throw new Error(
        `Cannot listen on port ${port} (${explainListenError(cause)}). --port needs three free ports in a row.`,
        { cause },
      );
    });
    this.#listeners.push(listener.on('error', this.#fail));
    return `${HOST}:${(listener.address() as AddressInfo).port}`;
  }

  #accept(socket: Socket, firstByte: number | undefined, server: number | null): void {
    if (firstByte === TLS_HANDSHAKE) {
      return this.#fail(
        new Error(
          'The command connects with TLS, which hides its requests. Turn off TLS in its ZooKeeper client for this test.',
        ),
      );
    }
    const address = this.#ensemble.clientAddress(server ?? this.#leader);
    // A session's first frame starts with a small length, whose first byte is 0. Anything else, such as a four-letter
    // word, is piped to the server unchanged.
    if (firstByte !== 0) {
      const upstream = dial(address).once('close', () => socket.end());
      socket.allowHalfOpen = true;
      socket
        .once('close', () => upstream.destroy())
        .pipe(upstream)
        .pipe(socket);
      return;
    }
    const isAdmin = server === null;
    const relay = new ClientRelay(socket, {
      log: this.#log,
      gate: this.#gate,
      isAdmin,
      publicAddress: (own) => (isAdmin ? this.adminHosts : (this.#addresses.get(own) ?? own)),
      crashLeader: (onCrashed) => {
        this.#outage = this.#crashLeader(onCrashed).catch(this.#fail);
      },
      fail: this.#fail,
    });
    if (!isAdmin || this.#outage === null) relay.attach(address);
    if (!isAdmin) return;
    this.#adminRelays.add(relay);
    socket.once('close', () => this.#adminRelays.delete(relay));
  }

  /** Crashes the leader and restarts it. Admin sessions are moved to the new leader, so they notice only a delay. */
  async #crashLeader(onCrashed: (server: number) => void): Promise<void> {
    const ensemble = this.#ensemble;
    const server = this.#leader;
    await Promise.all([...this.#adminRelays].map((relay) => relay.detach()));
    this.#film.addPresence(server, 'crash');
    await ensemble.kill(server);
    onCrashed(server);
    this.#leader = await ensemble.leader();
    this.#film.addPresence(server, 'start');
    await ensemble.restart(server);
    await ensemble.waitForServing(this.#leader);
    this.#outage = null;
    for (const relay of this.#adminRelays) relay.attach(ensemble.clientAddress(this.#leader));
  }
}
