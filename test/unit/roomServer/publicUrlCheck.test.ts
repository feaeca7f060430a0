/** What the host is told when a public address does not lead to the room server. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { PublicAddress } from '../../../src/roomServer/publicAddress.ts';
import { PublicUrlCheck } from '../../../src/roomServer/publicUrlCheck.ts';

it.each([
  [302, 'redirects or asks for a login'],
  [401, 'redirects or asks for a login'],
  [429, 'limit of requests'],
  [502, 'answers with HTTP 502'],
])('an address that answers with HTTP %i', async (status, reason) => {
  const server = createServer((_request, response) => response.writeHead(status).end());
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const address = new PublicAddress(`http://127.0.0.1:${port}/`, (url) =>
    new PublicUrlCheck().run(url),
  );
  expect(await address.check()).toContain(reason);
});
