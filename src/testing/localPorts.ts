/** TCP ports of this machine: finds free ones, and waits until one accepts connections. */

import { connect, createServer, type Server } from 'node:net';
import { splitHostAndPorts } from '../core/config/hostPort.ts';
import { monotonicNow, setTimeout } from '../platform/node/realTimers.ts';
import type { Address } from '../core/ports/network.ts';

const RETRY_MS = 5;
/** A generous bound: a server starts listening almost immediately after it reports that it is serving. */
const ACCEPT_TIMEOUT_MS = 10_000;

/**
 * Returns `count` distinct ports that are currently free. The list starts with the ports in `wanted`, where 0 means any
 * port. Rejects if a wanted port cannot be used.
 */
export async function freePorts(
  host: string,
  count: number,
  wanted: readonly number[] = [],
): Promise<readonly number[]> {
  const servers: Server[] = [];
  try {
    while (servers.length < count) servers.push(await listen(host, wanted[servers.length] ?? 0));
    return servers.map(portOf);
  } finally {
    await closeAll(servers);
  }
}

export function portOf(server: Server): number {
  const address = server.address();
  return address === null || typeof address === 'string' ? 0 : address.port;
}

export async function closeAll(servers: readonly Server[]): Promise<void> {
  await Promise.all(servers.map((server) => new Promise((closed) => server.close(closed))));
}

/** Listens on a port, and closes each incoming connection at once. */
export function listen(host: string, port: number): Promise<Server> {
  return new Promise((resolve, reject) => {
    // A client may already be connecting to a fixed port, and an open connection would block
    // `close`.
    const server = createServer((socket) => socket.destroy());
    server.once('error', (cause) =>
      reject(new Error(`cannot use port ${port}: ${cause.message}`, { cause })),
    );
    server.listen(port, host, () => resolve(server));
  });
}

/** Waits until the address accepts connections. */
export async function waitUntilListening(
  address: Address,
  throwIfCancelled = (): void => {},
): Promise<void> {
  const deadlineMs = monotonicNow() + ACCEPT_TIMEOUT_MS;
  while (!(await accepts(address))) {
    throwIfCancelled();
    if (monotonicNow() > deadlineMs) throw new Error(`nothing is listening on ${address}`);
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}

function accepts(address: Address): Promise<boolean> {
  const [host = '', port] = splitHostAndPorts(address) ?? [];
  return new Promise((resolve) => {
    const socket = connect({ host, port: Number(port) });
    const answer = (accepted: boolean): void => {
      socket.destroy();
      resolve(accepted);
    };
    socket.once('connect', () => answer(true));
    socket.once('error', () => answer(false));
  });
}
