/** A reverse proxy on loopback that serves a room server at `/zk`, and rewrites `Host` as tunnels do. */

import { createServer, get } from 'node:http';
import { connect } from 'node:net';
import { pipeline } from 'node:stream';
import { listen } from '../../../src/roomServer/listener.ts';

const HOST = '127.0.0.1';

/** The returned `url` has no final slash. */
export async function startProxy(port: number, { forwardsWebSockets = true } = {}) {
  // As in nginx, a prefix without its slash leaves two slashes.
  const strip = (url = ''): string => url.replace('/zk', '/');
  const server = createServer(({ url }, response) => {
    if (url?.startsWith('/zk') !== true) return void response.writeHead(404).end();
    get({ host: HOST, port, path: strip(url) }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
    ).on('error', () => response.destroy());
  });
  if (forwardsWebSockets) {
    server.on('upgrade', ({ url, headers }, near) => {
      const sent = { ...headers, host: `${HOST}:${port}`, 'x-forwarded-host': headers.host };
      const lines = Object.entries(sent).map(([name, value]) => `${name}: ${String(value)}\r\n`);
      const far = connect(port, HOST);
      far.write(`GET ${strip(url)} HTTP/1.1\r\n${lines.join('')}\r\n`);
      pipeline(near, far, near, () => far.destroy());
    });
  }
  const listener = await listen(server, { host: HOST, port: 0, nextIfTaken: false });
  return { url: `http://${HOST}:${listener.port}/zk`, close: listener.close };
}
