/** A dial that the operating system has completed is never reset, because Apache ZooKeeper logs a warning for that. */

import { createServer, type AddressInfo } from 'node:net';
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { PendingDials } from '../../../../src/core/election/pendingDials.ts';
import { sid } from '../../../../src/core/wire/ids.ts';
import { nodeClock } from '../../../../src/platform/node/nodeClock.ts';
import { TcpNetwork } from '../../../../src/platform/node/tcpNetwork.ts';

it('a crossed dial is not taken for a slow one because the process was busy', async () => {
  const server = createServer((socket) => socket.on('error', () => socket.destroy()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  let busyMs = 0;
  const clock = { ...nodeClock, now: () => nodeClock.now() + busyMs };

  const outcome = await new Promise((resolve) => {
    const dials = new PendingDials({ clock, network: new TcpNetwork(null) }, 5_000, {
      connected: (_, connection) => (connection.close(), resolve('connected'), null),
      failed: (_, __, ___, reason) => resolve(reason),
    });
    dials.start(sid(3), `127.0.0.1:${(server.address() as AddressInfo).port}`);
    busyMs = 100;
    dials.cancelIfSlow(sid(3), () => resolve('cancelled'));
  });
  expect(outcome).toBe('connected');
});
