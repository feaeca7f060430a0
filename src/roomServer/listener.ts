/** Opens one of the room server's ports, and closes it together with all its connections. */

import type { Server } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { explainListenError } from '../platform/node/listenError.ts';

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

export class PortTakenError extends Error {
  override readonly name = 'PortTakenError';
}

/** Number of additional ports to try if the requested one is in use. */
const MAX_PORT_TRY_COUNT = 20;
const MAX_PORT = 65_535;
const PROBE_TIMEOUT_MS = 500;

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
    if (await isAnsweredLocally(options.host, port)) continue;
    const result = await tryToListen(server, options.host, port);
    if (typeof result === 'number') return result;
    if (result.code !== 'EADDRINUSE') throw new Error(listenErrorText(result, options.host, port));
  }
  const ports = last === options.port ? `Port ${last} is` : `Ports ${options.port} to ${last} are`;
  throw new PortTakenError(
    `${ports} taken. Stop the other program, or choose another port with --port. Browsers store rooms per port.`,
  );
}

/**
 * Listening can succeed although another program has the port: on `::1`, or on macOS and Windows on all interfaces. A
 * browser or a tunnel would then reach either program.
 */
async function isAnsweredLocally(host: string, port: number): Promise<boolean> {
  if (port === 0 || !['127.0.0.1', '0.0.0.0'].includes(host)) return false;
  return (await isAnswered('127.0.0.1', port)) || isAnswered('::1', port);
}

function isAnswered(host: string, port: number): Promise<boolean> {
  const socket = connect({ host, port, timeout: PROBE_TIMEOUT_MS });
  return new Promise<boolean>((resolve) => {
    socket.on('connect', () => resolve(true));
    for (const event of ['error', 'timeout']) socket.on(event, () => resolve(false));
  }).finally(() => socket.destroy());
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
  const problem = `Cannot listen on ${host}:${port}: ${explainListenError(error)}.`;
  return error.code === 'EACCES' ? `${problem} Choose another: npm start -- --port 18080` : problem;
}
