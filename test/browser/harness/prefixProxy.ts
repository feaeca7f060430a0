/**
 * A reverse proxy that serves the app under `/whiteboard/`, as when several apps share one host.
 */

import { createServer, type IncomingMessage, request } from 'node:http';
import { type AddressInfo, connect } from 'node:net';

const PREFIX = '/whiteboard';
/** Another app on the host makes the browser clear the origin's site data here. */
export const SIGN_OUT_PATH = '/sign-out';

export interface PrefixProxy {
  /** The page's URL, with a trailing slash. */
  readonly url: string;
  /** Requests that lacked the prefix. The app has no files there. */
  readonly strays: readonly string[];
  close(): Promise<void>;
}

/** `webSockets`: whether to forward WebSockets. Many proxies need a setting for that. */
export async function prefixProxy(appUrl: string, webSockets: boolean): Promise<PrefixProxy> {
  const target = { host: '127.0.0.1', port: Number(new URL(appUrl).port) };
  const strays: string[] = [];
  const inner = ({ url = '' }: IncomingMessage): string | null => {
    if (url.startsWith(`${PREFIX}/`)) return url.slice(PREFIX.length);
    strays.push(url);
    return null;
  };
  const server = createServer((incoming, response) => {
    if (incoming.url === SIGN_OUT_PATH) {
      response.writeHead(200, { 'Clear-Site-Data': '"storage"' }).end();
      return;
    }
    const path = inner(incoming);
    if (path === null) {
      response.writeHead(404).end();
      return;
    }
    const { method, headers } = incoming;
    request({ ...target, path, method, headers }, (answer) => {
      response.writeHead(answer.statusCode ?? 502, answer.headers);
      answer.pipe(response);
    }).end();
  });
  server.on('upgrade', (incoming, socket) => {
    const path = inner(incoming);
    if (path === null || !webSockets) {
      socket.end('HTTP/1.1 404 Not Found\r\nConnection: close\r\n\r\n');
      return;
    }
    const names = incoming.rawHeaders.filter((_, index) => index % 2 === 0);
    const lines = names.map((name, index) => `${name}: ${incoming.rawHeaders[2 * index + 1]}`);
    const way = connect(target.port, target.host);
    way.write(`GET ${path} HTTP/1.1\r\n${lines.join('\r\n')}\r\n\r\n`);
    way.on('error', () => socket.destroy());
    socket.on('error', () => way.destroy());
    way.pipe(socket).pipe(way);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${port}${PREFIX}/`,
    strays,
    close: async () => {
      server.closeAllConnections();
      await new Promise((closed) => server.close(closed));
    },
  };
}
