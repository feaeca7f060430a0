/** A dial that the operating system has completed is never reset, because Apache ZooKeeper logs a warning for that. */

import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { expect, it, onTestFinished } from 'vitest';
import { PendingDials } from '../../../../src/core/election/pendingDials.ts';
import { sid } from '../../../../src/core/wire/ids.ts';
import { nodeClock } from '../../../../src/platform/node/nodeClock.ts';
import { TcpNetwork } from '../../../../src/platform/node/tcpNetwork.ts';

const ACCEPT_TIMEOUT_MS = 60_000;

/** Runs in another thread, so that it can accept the connection while this one is busy. */
const SERVER = `
  const { parentPort, workerData: accepted } = require('node:worker_threads');
  const server = require('node:net').createServer((socket) => {
    socket.on('error', () => socket.destroy());
    Atomics.store(accepted, 0, 1);
    Atomics.notify(accepted, 0);
  });
  server.listen(0, '127.0.0.1', () => parentPort.postMessage(server.address().port));
`;

it('a crossed dial is not taken for a slow one because the process was busy', async () => {
  const accepted = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const server = new Worker(SERVER, { eval: true, workerData: accepted, execArgv: [] });
  onTestFinished(async () => void (await server.terminate()));
  const [port] = await once(server, 'message');
  let busyMs = 0;
  const clock = { ...nodeClock, now: () => nodeClock.now() + busyMs };

  const outcome = await new Promise((resolve) => {
    const dials = new PendingDials({ clock, network: new TcpNetwork(null) }, 5_000, {
      handshakeStarted: () => resolve('handshake'),
      connected: (_, connection) => (connection.close(), resolve('connected'), null),
      failed: (_, __, ___, reason) => resolve(reason),
    });
    dials.start(sid(3), `127.0.0.1:${port}`);
    busyMs = 100;
    dials.cancelIfSlow(sid(3), () => resolve('cancelled'));
    // Node connects in the next tick. Only Linux completes the handshake in that call, so stay busy until the server has accepted.
    process.nextTick(() => Atomics.wait(accepted, 0, 0, ACCEPT_TIMEOUT_MS));
  });
  expect(outcome).toBe('connected');
});
