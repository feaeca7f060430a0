/** A program written against release 9eb33f8, with what that release added to the client and `tabkeeper/testing`. Do not adapt it. */

import assert from 'node:assert/strict';
import dns from 'node:dns';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { mock } from 'node:test';
import { connect } from 'tabkeeper/client';
import { Ensemble } from 'tabkeeper/testing';

/** The name gets the server's address only at the second lookup, beside one at which nothing listens. */
async function connectByName(ensemble: Ensemble): Promise<void> {
  let addresses = ['127.0.0.2'];
  const lookup = mock.method(dns, 'lookup', (_: string, __: object, done: () => void) => {
    const records = addresses.map((address) => ({ address, family: 4 }));
    addresses = ['127.0.0.2', '127.0.0.1'];
    process.nextTick(done, null, records);
  });
  try {
    const named = ensemble.clientAddress(1).replace('127.0.0.1', 'ensemble.test');
    const zk = await connect(named, { connectTimeoutMs: 60_000 });
    assert.equal(await zk.create('/named'), '/named');
    assert.ok(lookup.mock.callCount() > 1);
    await zk.close();
  } finally {
    lookup.mock.restore();
  }
}

async function connectToWebServer(): Promise<void> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  try {
    await assert.rejects(connect(`127.0.0.1:${port}`, { connectTimeoutMs: 3_000 }), /HTTP/);
  } finally {
    server.close();
  }
}

/** The fault is applied, with a warning. */
async function passExtraArgument(ensemble: Ensemble): Promise<void> {
  const warn = mock.method(console, 'warn', () => undefined);
  await Reflect.apply(ensemble.kill, ensemble, [2, 5_000]);
  assert.match(String(warn.mock.calls[0]?.arguments[0]), /kill\(\)/);
  warn.mock.restore();
  await ensemble.kill(3);
  await ensemble.waitForEvent('peer.state', { server: 1, state: 'LOOKING' });
  await assert.rejects(connect(ensemble.clientAddress(1), { connectTimeoutMs: 3_000 }), /quorum/);
}

export async function run(): Promise<void> {
  await connectToWebServer();
  const ensemble = await Ensemble.start({ servers: 3, tickTimeMs: 2000, timeoutMs: 60_000 });
  try {
    await connectByName(ensemble);
    ensemble.clearEvents();
    await passExtraArgument(ensemble);
  } finally {
    await ensemble.close();
  }
}
