/**
 * The room server's signalling relay under virtual time, for tests that need the real `WebSocketSignalling`. It follows the
 * rules of `src/roomServer/signallingRelay.ts`.
 */

import type { SimTime } from '../../../src/platform/sim/simClock.ts';
import { PING, PONG } from '../../../src/room/membership/signalling/relayHeartbeat.ts';
import type { SocketToRoomServer } from '../../../src/room/transport/relayConnection.ts';
import { SHARED_RELAY } from '../../../src/room/transport/sharedRecords.ts';
import { type SharedEnd, SharedRelay } from '../../../src/roomServer/sharedRelay.ts';
import type { Endpoint, Machine } from './network.ts';
import type { Wire } from './wire.ts';

/** TCP's handshake and then the upgrade request. The welcome follows the response. */
const OPENING_TRIP_COUNT = 3;

interface Connection extends SharedEnd {
  readonly id: number;
  readonly browser: Machine;
  readonly isClient: boolean;
  readonly isViewer: boolean;
  isDead: boolean;
  send(data: string | ArrayBuffer): void;
}

export class SimSignallingServer {
  /** How many WebSockets have been opened. */
  openedCount = 0;
  readonly #connections = new Map<number, Connection>();
  readonly #shared: SharedRelay;

  constructor(time: SimTime) {
    this.#shared = new SharedRelay((flush) => time.schedule(0, flush));
  }

  /** `makeWire` makes one direction of the WebSocket. */
  open(
    { browser, clock, isViewer = false }: Endpoint,
    isClient: boolean,
    makeWire: () => Wire,
  ): SocketToRoomServer {
    const [up, down] = [makeWire(), makeWire()];
    const toServer = (action: () => void): void => up.carry(() => connection.isDead || action());
    const socket = {
      binaryType: 'arraybuffer' as const,
      readyState: 1 as const,
      onmessage: null as ((event: MessageEvent) => void) | null,
      onclose: null,
      send: (data: unknown) => toServer(() => this.#received(connection, data)),
      close: () => toServer(() => this.#leave(connection)),
    };
    const connection: Connection = {
      id: ++this.openedCount,
      browser,
      isClient,
      isViewer,
      isDead: false,
      maxLinkCount: Infinity,
      send: (data) => {
        if (connection.isDead) return;
        down.carry(() => socket.onmessage?.(new MessageEvent('message', { data })), clock);
      },
      sendBytes: (bytes) => connection.send(Uint8Array.from(bytes).buffer),
    };
    const travel = (count: number): void => {
      if (count > 0) return toServer(() => travel(count - 1));
      connection.send(`welcome ${this.#tabs.length}`);
      this.#connections.set(connection.id, connection);
    };
    travel(OPENING_TRIP_COUNT);
    return socket;
  }

  /** Nothing passes on that browser's WebSockets any more, and its pages get no `close` event. */
  kill(browser: Machine, isNoticedByServer: boolean): void {
    for (const connection of [...this.#connections.values()]) {
      if (connection.browser !== browser) continue;
      connection.isDead = true;
      if (isNoticedByServer) this.#leave(connection);
    }
  }

  countOf(browser: Machine): number {
    return [...this.#connections.values()].filter((one) => one.browser === browser).length;
  }

  get #tabs(): Connection[] {
    return [...this.#connections.values()].filter(({ isClient }) => !isClient);
  }

  #listListeners(from: Connection): Connection[] {
    return [...this.#connections.values()].filter(
      ({ isClient, isViewer }) => !isClient || (isViewer && !from.isClient),
    );
  }

  #leave(connection: Connection): void {
    connection.isDead = true;
    if (!this.#connections.delete(connection.id)) return;
    this.#shared.left(connection);
    for (const tab of this.#listListeners(connection)) tab.send(`left ${connection.id}`);
  }

  #received(from: Connection, data: unknown): void {
    if (!(data instanceof Uint8Array)) return data === PING ? from.send(PONG) : undefined;
    const message = Uint8Array.from(data);
    const header = new DataView(message.buffer);
    const to = header.getUint32(0);
    if (to === SHARED_RELAY) return void this.#shared.received(from, message);
    header.setUint32(0, from.id);
    for (const other of to === 0 ? this.#listListeners(from) : [this.#connections.get(to)])
      if (other !== from) other?.sendBytes(message);
  }
}
