/** Gives a test a network with a room server, and removes everything when the test ends. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { HostProcess } from './processes.ts';
import { startRoomServer, urlOf } from './processes.ts';
import { type Host, type Segment, TestNetwork } from './network.ts';
import { NetworkRoom } from './room.ts';

export interface Stage {
  readonly network: TestNetwork;
  /** For the test's files. */
  readonly folder: string;
  /** Starts the room server on its own host. */
  server(segment: Segment, ...options: readonly string[]): Promise<ServerHost>;
  /** Opens a room with a tab for each entry. The tabs of one host share a browser. */
  open(hosts: readonly Host[]): Promise<NetworkRoom>;
  /** Stops the process when the test ends. */
  keep(process: HostProcess): void;
}

export interface ServerHost {
  /** The server stays down until `meanwhile` resolves. */
  restart(meanwhile: () => Promise<void>): Promise<void>;
}

const SERVER_NUMBER = 10;

export async function onNetwork(test: (stage: Stage) => Promise<void>): Promise<void> {
  const network = new TestNetwork();
  const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-network-'));
  const processes: HostProcess[] = [];
  const rooms: NetworkRoom[] = [];
  let url = '';
  try {
    await test({
      network,
      folder,
      keep: (process) => void processes.push(process),
      server: async (segment, ...options) => {
        const host = network.host(segment, SERVER_NUMBER);
        url = urlOf(host);
        let server = await startRoomServer(host, ...options);
        processes.push(server);
        return {
          restart: async (meanwhile) => {
            await server.stop();
            await meanwhile();
            server = await startRoomServer(host, ...options);
            processes.push(server);
          },
        };
      },
      open: async (hosts) => {
        const room = await NetworkRoom.open(url, hosts);
        rooms.push(room);
        return room;
      },
    });
  } finally {
    await Promise.all(rooms.map((room) => room.close()));
    await Promise.all(processes.map((process) => process.stop()));
    network.remove();
    rmSync(folder, { recursive: true });
  }
}
