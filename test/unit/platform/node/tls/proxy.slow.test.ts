/** A follower that reaches its leader's quorum port through a real TCP proxy. */

import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { issue } from './certificates.ts';
import { allServe, freePorts, HOST, startServer, storeLines } from './tlsServers.ts';

const ca = issue('Test CA', { isCa: true });
const member = issue('member', { issuer: ca, hosts: [HOST] });
const tlsLines = () => ['sslQuorum=true', ...storeLines('ssl.quorum', member, ca.cert)];

/** Server 2 wins. It listens at `leaderPort`, and server 1 dials it at `proxyPort`. */
async function twoServers(lines: readonly string[]) {
  const nextPort = await freePorts();
  const [leaderPort, proxyPort, electionPort] = [nextPort(), nextPort(), nextPort()];
  const common = ['tickTime=500', 'initLimit=20', 'syncLimit=20', ...lines];
  common.push(`server.1=${HOST}:${nextPort()}:${nextPort()}`);
  const start = (id: number, port: number) =>
    startServer([...common, `server.2=${HOST}:${port}:${electionPort}`], id);
  return {
    leaderPort,
    proxyPort,
    start: () => [start(1, proxyPort), start(2, leaderPort)] as const,
  };
}

test.each([
  ['plaintext', () => []],
  ['TLS', tlsLines],
])('a follower dials again when the proxy accepts and then closes: %s', async (_, lines) => {
  const { leaderPort, proxyPort, start } = await twoServers(lines());
  let acceptedCount = 0;
  const proxy = createServer((front) => {
    // Nobody listens at the first two, as when the leader has not opened its port yet.
    if (++acceptedCount <= 2) return void front.destroy();
    const back = connect(leaderPort, HOST);
    front.on('error', () => back.destroy()).pipe(back);
    back.on('error', () => front.destroy()).pipe(front);
  });
  onTestFinished(() => void proxy.close());
  await once(proxy.listen(proxyPort, HOST), 'listening');
  const [follower, leader] = start();
  await allServe(follower, leader);
  expect(follower.log()).not.toContain('Lost the leader');
});

test('a follower does not dial again when its certificate is rejected after the handshake', async () => {
  const { proxyPort, start } = await twoServers(tlsLines());
  const { key, cert } = member;
  const untrusting = createTlsServer({ key, cert, requestCert: true, ca: issue('Other CA').cert });
  onTestFinished(() => void untrusting.close());
  await once(untrusting.listen(proxyPort, HOST), 'listening');
  const [follower] = start();
  await follower.logs('Lost the leader');
  expect(follower.log()).toMatch(
    /Lost the leader, server 2: it was closed .* may not trust our certificate/,
  );
});
