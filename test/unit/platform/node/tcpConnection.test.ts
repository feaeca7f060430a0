/** The lifetime of the socket behind a TCP connection. */

import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { TcpConnection } from '../../../../src/platform/node/tcpConnection.ts';

// A socket that is never released makes Node spin forever when the process exits.
test('destroying a connection right after closing it releases its socket', async () => {
  const server = createServer((accepted) =>
    accepted.on('error', () => accepted.destroy()).resume(),
  );
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  await once(socket, 'connect');
  const connection = new TcpConnection(1, socket, true);
  const released = once(socket, 'close');
  connection.close();
  await new Promise((resolve) => process.nextTick(resolve));
  connection.destroy();
  await expect(released).resolves.toEqual([false]);
});
