/** Stands in for `cloudflared`: it logs like a quick tunnel, but proxies from a new port on loopback. See `standInTunnel.ts`. */

import { appendFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';

const HOST = '127.0.0.1';
const log = (text) => console.error(`${new Date().toISOString()} ${text}`);

export function run(behaviour, runsFile) {
  const args = process.argv.slice(2);
  const { port } = new URL(args.find((arg) => arg.startsWith('--url=')).slice('--url='.length));
  log('INF Tunnels without an account are subject to terms (https://terms.invalid/).');
  if (behaviour === 'fails') {
    console.error('failed to request quick Tunnel: no such host');
    process.exit(1);
  }
  const register = () => log('INF Registered tunnel connection connIndex=0 protocol=http2');
  process.on('SIGUSR2', register);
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
    if (behaviour === 'slow') log('ERR Unable to establish connection with Cloudflare edge');
    log('INF |  Your quick Tunnel has been created!  |');
    log(`INF |  ${url}      |`);
    if (behaviour === 'works') register();
  });
}
