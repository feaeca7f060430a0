/** A tab's ZooKeeper clients: two for its own server or a viewer's voter, and the network for clients of the room's other servers. */

import { readOnlyOptions } from '../../client/readOnlyMode.ts';
import type { ZooKeeper } from '../../client/zooKeeper.ts';
import type { World } from '../../core/ports/world.ts';
import type { SessionId } from '../../core/wire/ids.ts';
import type { RoomAdmin } from '../../room/membership/admin.ts';
import { formatSeatHost, ANY_SERVER } from '../../room/membership/seats/seats.ts';
import { VIEWER_ID } from '../../events/recording/index.ts';
import { RenewingClient } from './renewingClient.ts';
import { openClient } from './openClient.ts';

/**
 * This is within ZooKeeper's limits for a tick of 2 s. A hidden tab still pings, since its timers run in the Worker.
 */
const SESSION_TIMEOUT_MS = 10_000;
/** A viewer's clients cross a network, and their voter may be busy letting a whole class in. */
const VIEWER_SESSION_TIMEOUT_MS = 30_000;
/** The pause can be short, because a failed attempt to reach the page's own server is cheap. */
const RECONNECT_PAUSE_MS = 100;

export interface TabClientsHost extends Pick<
  RoomAdmin,
  'status' | 'members' | 'roomEvents' | 'right' | 'control'
> {
  readonly sid: number;
  readonly readOnlyMode: boolean;
}

export class TabClients implements Pick<RoomAdmin, 'status' | 'members' | 'roomEvents' | 'right'> {
  /** The ports for creating clients of any server in the room. Server 2 has the address `tab-2:2181`. */
  readonly clientWorld: Pick<World, 'clock' | 'network' | 'random'>;
  /** Called whenever one of the two clients has connected. */
  onSession: ((id: SessionId) => void) | null = null;
  readonly #server: TabClientsHost;
  readonly #open: () => RenewingClient;
  #client: RenewingClient | null;
  readonly #pageClient: RenewingClient;

  /** `renewed` is called when an expired session has been replaced. */
  constructor(server: TabClientsHost, clientWorld: TabClients['clientWorld'], renewed: () => void) {
    this.#server = server;
    this.clientWorld = clientWorld;
    const isViewer = server.sid === VIEWER_ID;
    const open = (): ZooKeeper => {
      const client = openClient(
        this.clientWorld,
        {
          addresses: [isViewer ? ANY_SERVER : formatSeatHost(server.sid)],
          sessionTimeoutMs: isViewer ? VIEWER_SESSION_TIMEOUT_MS : SESSION_TIMEOUT_MS,
          maxReconnectPauseMs: RECONNECT_PAUSE_MS,
          isBesideServer: !isViewer,
          ...readOnlyOptions({ canBeReadOnly: server.readOnlyMode }),
        },
        server.right,
      );
      client.on('state', (state) => {
        if (state === 'connected') this.onSession?.(client.sessionId);
      });
      return client;
    };
    this.#open = () => new RenewingClient(open, renewed);
    // Opening a session is a write, which every page is told about. Most viewers never use this one.
    this.#client = isViewer ? null : this.#open();
    this.#pageClient = this.#open();
  }

  /** A client of this tab's own server. It is replaced with a new client when its session ends. */
  get client(): ZooKeeper {
    return (this.#client ??= this.#open()).current;
  }

  /**
   * A separate client for the user interface. It watches the whole tree, which would distort measurements and watch
   * counts if it shared the session of {@link client}.
   */
  get pageClient(): ZooKeeper {
    return this.#pageClient.current;
  }

  get readOnlyMode(): boolean {
    return this.#server.readOnlyMode;
  }

  get right(): RoomAdmin['right'] {
    return this.#server.right;
  }

  status(): ReturnType<RoomAdmin['status']> {
    return this.#server.status();
  }

  members(): ReturnType<RoomAdmin['members']> {
    return this.#server.members();
  }

  control(): ReturnType<RoomAdmin['control']> {
    return this.#server.control();
  }

  roomEvents(): ReturnType<RoomAdmin['roomEvents']> {
    return this.#server.roomEvents();
  }
}
