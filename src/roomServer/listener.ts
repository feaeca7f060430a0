/** Opens one of the room server's ports, and closes it together with all its connections. */

import type { Server } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';

export interface ListenOptions {
  /** `127.0.0.1`, or `0.0.0.0` for the whole network. */
  readonly host: string;
  /** The port to listen on, or 0 for any free port. */
  readonly port: number;
  /** Whether to try the next ports if this one is taken. */
  readonly nextIfTaken: boolean;
}

export interface Listener {
  readonly port: number;
  readonly close: () => Promise<void>;
}

/** Number of additional ports to try if the requested one is in use. */
const MAX_PORT_TRY_COUNT = 20;
const MAX_PORT = 65_535;

/** @throws Error with a message for the user if no port is free */
export async function listen(server: Server, options: ListenOptions): Promise<Listener> {
  // Node's `closeAllConnections` leaves WebSockets open.
  const sockets = new Set<Socket>();
  server.on('connection', (socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  });
  return {
    port: await bindFreePort(server, options),
    close: async () => {
      const closed = new Promise((resolve) => server.close(resolve));
      for (const socket of sockets) socket.destroy();
      await closed;
    },
  };
}

async function bindFreePort(server: Server, options: ListenOptions): Promise<number> {
  const last = options.nextIfTaken
    ? Math.min(options.port + MAX_PORT_TRY_COUNT, MAX_PORT)
    : options.port;
  for (let port = options.port; port <= last; port++) {
    const result = await tryToListen(server, options.host, port);
    if (typeof result === 'number') return result;
    if (result.code !== 'EADDRINUSE') throw new Error(listenErrorText(result, options.host, port));
  }
  const ports = last === options.port ? `Port ${last} is` : `Ports ${options.port} to ${last} are`;
  throw new Error(`${ports} taken. Choose another: npm start -- --port 9000`);
}

function tryToListen(
  server: Server,
  host: string,
  port: number,
): Promise<number | NodeJS.ErrnoException> {
  return new Promise((resolve) => {
    const failed = (error: NodeJS.ErrnoException) => resolve(error);
    server.once('error', failed);
    server.listen(port, host, () => {
      server.off('error', failed);
      // Later errors mean that accepting a connection failed, for example for lack of file
      // descriptors. The server keeps listening.
      server.on('error', (error) => console.error(`A connection was lost: ${error.message}`));
      resolve(portOf(server.address()));
    });
  });
}

function portOf(address: AddressInfo | string | null): number {
  if (address === null || typeof address === 'string') throw new Error('no port to listen on');
  return address.port;
}

function listenErrorText(error: NodeJS.ErrnoException, host: string, port: number): string {
  if (error.code === 'EACCES') {
    return `Port ${port} needs special rights. Choose one above 1023: npm start -- --port 8080`;
  }
  return `Cannot listen on ${host}:${port}: ${error.message}`;
}
