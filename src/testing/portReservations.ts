/**
 * Keeps the ports of a test ensemble for it. A server does not listen while it is down, and only a leader listens on
 * its quorum port, so a port that the system had assigned could go to another program in the meantime.
 *
 * The ports therefore come from below the system's range. Each is odd, and listening on the even port before it tells
 * other ensembles, also in other processes, that it is taken. That ends with the process, even if it is killed.
 */

import { randomInt } from 'node:crypto';
import type { Server } from 'node:net';
import { errorCodeOf } from '../platform/node/errorCode.ts';
import { closeAll, listen, portOf } from './localPorts.ts';

const FIRST_PORT = 24_001;
const PORT_COUNT = 3_000;

/** Null if another program has the port. Windows refuses the ports that it keeps for virtual machines. */
const listenIfFree = (host: string, port: number): Promise<Server | null> =>
  listen(host, port).catch((error: unknown) => {
    const code = error instanceof Error ? errorCodeOf(error.cause) : undefined;
    if (code === 'EADDRINUSE' || code === 'EACCES') return null;
    throw error;
  });

export class PortReservations {
  readonly #markers: Server[] = [];

  /**
   * Returns `count` distinct free ports. The list starts with the ports in `wanted`, where 0 means any port. Rejects if
   * a wanted port cannot be used. The search begins at `firstChoice`.
   */
  async reserve(
    host: string,
    count: number,
    wanted: readonly number[] = [],
    firstChoice = FIRST_PORT + 2 * randomInt(PORT_COUNT),
  ): Promise<readonly number[]> {
    const candidates = Array.from(
      { length: PORT_COUNT },
      (_, index) => FIRST_PORT + ((firstChoice - FIRST_PORT + 2 * index) % (2 * PORT_COUNT)),
    );
    const servers: Server[] = [];
    try {
      while (servers.length < count) {
        const port = wanted[servers.length] ?? 0;
        servers.push(await (port === 0 ? this.#claim(host, candidates) : listen(host, port)));
      }
      return servers.map(portOf);
    } finally {
      await closeAll(servers);
    }
  }

  release(): Promise<void> {
    return closeAll(this.#markers.splice(0));
  }

  /** Listens on the first free candidate, and removes those that it has tried. If none is left, the system chooses. */
  async #claim(host: string, candidates: number[]): Promise<Server> {
    for (let port = candidates.shift(); port !== undefined; port = candidates.shift()) {
      const marker = await listenIfFree(host, port - 1);
      if (marker === null) continue;
      this.#markers.push(marker.unref());
      const server = await listenIfFree(host, port);
      if (server !== null) return server;
    }
    return listen(host, 0);
  }
}
