/** `tabkeeper bridge` in the test's process: a free TCP port for each server of a room, and clients on those ports. */

import { connect, type ConnectOptions, type ZooKeeper } from '../../platform/node/client.ts';
import { ClientPorts } from '../../platform/node/room/clientPorts.ts';
import { readInvitation } from '../../platform/node/room/invitation.ts';
import { RoomBridge } from '../../platform/node/room/roomBridge.ts';
import { reportWarning } from './report.ts';
import type { RoomTabs } from './roomTabs.ts';
import { PATIENCE_MS } from './tabs.ts';
import { poll, timeoutError, within } from './waiting.ts';

const CLIENT_DEFAULTS = { maxReconnectPauseMs: 50, connectTimeoutMs: PATIENCE_MS };
/** How long clients get to close their sessions. A server under a fault may never answer. */
const CLOSE_TIMEOUT_MS = 5_000;

export class TestBridge {
  readonly #tabs: RoomTabs;
  readonly #bridge: RoomBridge;
  readonly #ports: ClientPorts;
  readonly #clients: ZooKeeper[] = [];

  constructor(url: string, tabs: RoomTabs) {
    this.#tabs = tabs;
    this.#bridge = new RoomBridge(readInvitation(url, null), {
      log: (level, text) => {
        if (level === 'WARN') reportWarning(text);
      },
      changed: () => {},
      sentAway: () => {
        reportWarning('A page has disconnected the bridge of connect() and connectString().');
        void this.close();
      },
    });
    this.#ports = new ClientPorts(0, this.#bridge);
  }

  /** Waits until the bridge knows the open tabs, because it resets connections to a server that it does not know. */
  async connectString(sids: readonly number[]): Promise<string> {
    for await (const { tabs } of poll(this.#tabs, PATIENCE_MS)) {
      if (tabs.some(({ sid }) => sids.includes(sid) && !this.#bridge.isHere(sid))) continue;
      return (await Promise.all(sids.map((sid) => this.#ports.open(sid)))).join(',');
    }
    throw await timeoutError(this.#tabs, 'the bridge to reach the room through its room server');
  }

  async connect(sids: readonly number[], options: ConnectOptions): Promise<ZooKeeper> {
    const client = await connect(await this.connectString(sids), {
      ...CLIENT_DEFAULTS,
      ...options,
    });
    this.#clients.push(client);
    return client;
  }

  /** Lets the clients reconnect first, so that their ephemeral znodes are deleted now. */
  async closeSessions(): Promise<void> {
    const clients = this.#clients.splice(0);
    await within(CLOSE_TIMEOUT_MS, Promise.allSettled(clients.map((client) => client.connected())));
    await Promise.all(clients.map((client) => client.close()));
  }

  async close(): Promise<void> {
    const closing = this.#clients.splice(0).map((client) => client.close());
    this.#ports.close();
    this.#bridge.leave();
    await Promise.all(closing);
  }
}
