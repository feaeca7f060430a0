/** A server's plain and secure client ports, which a reconfiguration can open, move or close. */

import type { Address, Connection, ConnectionHandler, Listener } from '../ports/network.ts';
import type { World } from '../ports/world.ts';

/** Null for a port that is closed. */
export interface ClientAddresses {
  readonly clientAddress: Address | null;
  readonly secureClientAddress: Address | null;
}

const CLIENT_PORTS = ['clientAddress', 'secureClientAddress'] as const;
type ClientPort = (typeof CLIENT_PORTS)[number];

export class ClientPorts {
  readonly #world: World;
  readonly #configured: ClientAddresses;
  readonly #accept: (connection: Connection, isSecurePort: boolean) => ConnectionHandler;
  readonly #listeners = new Map<ClientPort, Listener>();
  #addresses: ClientAddresses;
  #isOpen = false;

  constructor(
    world: World,
    configured: ClientAddresses,
    accept: (connection: Connection, isSecurePort: boolean) => ConnectionHandler,
  ) {
    this.#world = world;
    this.#configured = this.#addresses = configured;
    this.#accept = accept;
  }

  get addresses(): ClientAddresses {
    return this.#addresses;
  }

  /** `failed` is called if a port cannot be opened or is lost. */
  open(failed: (reason: string) => void): void {
    this.#isOpen = true;
    this.#listen('clientAddress', failed);
    // A saved reconfiguration can give a secure port to a server without key stores, which must still start.
    const { secureClientAddress } = this.#addresses;
    const isConfigured = secureClientAddress === this.#configured.secureClientAddress;
    this.#listen('secureClientAddress', isConfigured ? failed : null);
  }

  /** If a new port cannot be opened, the server continues without it, because the ensemble may need its vote. */
  change(addresses: ClientAddresses): void {
    const changed = CLIENT_PORTS.filter((port) => addresses[port] !== this.#addresses[port]);
    this.#addresses = addresses;
    if (!this.#isOpen) return;
    // Both close first, because one port may take the other's number.
    for (const port of changed) this.#stopListening(port);
    for (const port of changed) this.#listen(port, null);
  }

  close(): void {
    this.#isOpen = false;
    for (const port of CLIENT_PORTS) this.#stopListening(port);
  }

  #stopListening(port: ClientPort): void {
    this.#listeners.get(port)?.close();
    this.#listeners.delete(port);
  }

  /** Without `failed`, a failure is only a warning. */
  #listen(port: ClientPort, failed: ((reason: string) => void) | null): void {
    const address = this.#addresses[port];
    if (address === null) return;
    const { network, probe } = this.#world;
    const warn = (reason: string): void => {
      const message = `clients cannot connect at the reconfigured address ${address}: ${reason}`;
      if (probe.watches('peer')) probe.emit({ topic: 'peer', type: 'warning', message });
    };
    const fail = failed ?? warn;
    const isSecure = port === 'secureClientAddress';
    const accept = (connection: Connection): ConnectionHandler =>
      this.#accept(connection, isSecure);
    const listener = isSecure
      ? network.listenSecurely?.(address, accept, fail)
      : network.listen('client', address, accept, fail);
    if (listener === undefined) fail('this server has no TLS');
    else this.#listeners.set(port, listener);
  }
}
