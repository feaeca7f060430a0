/** The socket options of the TCP network. */

import { Socket } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { TcpNetwork } from '../../../../src/platform/node/tcpNetwork.ts';

const IGNORE = { opened() {}, received() {}, drained() {}, closed() {} };

it.each([
  ['election', true, 2],
  ['election', false, 0],
  ['quorum', true, 0],
] as const)('%s connections with tcpKeepAlive=%s have it at %i ends', async (port, isOn, count) => {
  const spy = vi.spyOn(Socket.prototype, 'setKeepAlive');
  onTestFinished(() => spy.mockRestore());
  const network = new TcpNetwork(null, { tcpKeepAlive: isOn });
  const address = await network.reserve('127.0.0.1:0');
  await new Promise<void>((resolve, reject) => {
    const listener = network.listen(port, address, () => (resolve(), IGNORE), reject);
    const connection = network.connect(address, port, IGNORE);
    onTestFinished(() => (listener.close(), connection.destroy()));
  });
  expect(new Set(spy.mock.contexts).size).toBe(count);
});
