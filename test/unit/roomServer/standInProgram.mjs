/** Stands in for `cloudflared`: it logs like a quick tunnel, but proxies from a new port on loopback. See `standInTunnel.ts`. */

import { appendFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';

const HOST = '127.0.0.1';
const log = (text) => console.error(`${new Date().toISOString()} ${text}`);

const REFUSAL = 'ERR Register tunnel error from server side error="Unauthorized: Tunnel not found"';
const RETRY = 'INF Retrying connection in up to 2s connIndex=0';
const NO_EDGE = 'ERR Unable to establish connection with Cloudflare edge error=';

/** What the real program logs before it exits without a tunnel. The last line has no time or level. */
const EXITS = {
  offline: ['failed to request quick Tunnel: no such host'],
  rateLimited: [
    'ERR Error unmarshaling QuickTunnel response: error code: 1015 error="invalid character" status_code="429 Too Many Requests"',
    'failed to unmarshal quick Tunnel: invalid character',
  ],
  outage: ['failed to parse quick Tunnel ID: invalid UUID length: 0'],
  intercepted: ['failed to request quick Tunnel: x509: certificate signed by unknown authority'],
  filteredDns: ['Could not lookup srv records on _v2-origintunneld._tcp.argotunnel.com'],
  unheardOf: ['something new'],
};

/** What it logs after its address, if it keeps trying to connect. */
const ATTEMPTS = {
  slow: [`${NO_EDGE}"DialContext error: dial tcp 192.0.2.1:7844: i/o timeout"`, RETRY],
  refused: [REFUSAL, RETRY, REFUSAL, RETRY],
};

export function run(behaviour, runsFile) {
  const args = process.argv.slice(2);
  const { port } = new URL(args.find((arg) => arg.startsWith('--url=')).slice('--url='.length));
  log('INF Tunnels without an account are subject to terms (https://terms.invalid/).');
  if (behaviour in EXITS) {
    EXITS[behaviour].slice(0, -1).forEach(log);
    console.error(EXITS[behaviour].at(-1));
    process.exit(1);
  }
  const register = () => log('INF Registered tunnel connection connIndex=0 protocol=http2');
  process.on('SIGUSR2', register);
  // A new tunnel can be refused once without being gone.
  const drop = () => ['INF Lost connection with the edge connIndex=0', REFUSAL, RETRY].forEach(log);
  process.on('SIGHUP', drop);
  process.on('SIGALRM', () =>
    ['INF Lost connection with the edge', ...ATTEMPTS.refused].forEach(log),
  );
  process.on('SIGTERM', () => log('INF Initiating graceful shutdown'));
  const server = createServer((near) => {
    const far = connect(Number(port), HOST);
    pipeline(near, far, near, () => far.destroy());
  });
  server.listen(0, HOST, () => {
    const url = `http://${HOST}:${server.address().port}`;
    const { pid, ppid, env } = process;
    const facts = { pid, ppid, args, variables: Object.keys(env), url: `${url}/` };
    appendFileSync(runsFile, `${JSON.stringify(facts)}\n`);
    // Before the address, so that they have been read once a test sees the state change.
    ATTEMPTS[behaviour]?.forEach(log);
    log('INF |  Your quick Tunnel has been created!  |');
    log(`INF |  ${url}      |`);
    if (behaviour === 'works') register();
  });
}
