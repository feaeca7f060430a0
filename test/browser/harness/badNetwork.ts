/** An HTTP proxy in front of the app that stalls or fails chosen files. Unlike a Playwright route, it works for every browser. */

import { createServer, request as forward } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { test as base } from './servers.ts';

export interface BadNetwork {
  readonly url: string;
  /** Resolves when the first such file is requested. `cut` closes the connection in the middle of the file, and `portal` answers with HTML. */
  spoil(files: RegExp, fate: 'stall' | 'fail' | 'cut' | 'portal'): Promise<void>;
  /** Stalled downloads continue. */
  heal(): void;
}

export const test = base.extend<{ badNetwork: BadNetwork }>({
  badNetwork: async ({ appUrl }, use) => {
    const { hostname: host, port } = new URL(appUrl);
    let rule: { files: RegExp; fate: string; onhit: () => void } | null = null;
    const stalled: (() => void)[] = [];
    const sockets = new Set<Socket>();
    const proxy = createServer(({ url: path = '', method, headers }, response) => {
      const hit = rule?.files.test(path) === true ? rule : null;
      const pass = (): void =>
        void forward({ host, port, path, method, headers }, (answer) => {
          response.writeHead(answer.statusCode ?? 502, answer.headers);
          if (hit?.fate !== 'cut' || method === 'HEAD') return void answer.pipe(response);
          answer.once('data', (data: Buffer) =>
            response.write(data.subarray(0, data.length / 2), () => response.destroy()),
          );
        })
          .on('error', () => response.destroy())
          .end();
      if (hit?.fate === 'stall') stalled.push(pass);
      else if (hit?.fate === 'fail') response.writeHead(502).end();
      else if (hit?.fate === 'portal')
        response
          .writeHead(200, { 'content-type': 'text/html', 'cache-control': 'no-store' })
          .end('<p>Sign in');
      else pass();
      hit?.onhit();
    });
    proxy.on('connection', (socket) => sockets.add(socket));
    proxy.on('upgrade', ({ url, headers }, near) => {
      const far = connect(Number(port), host);
      const lines = Object.entries(headers).map(([name, value]) => `${name}: ${String(value)}\r\n`);
      far.write(`GET ${url} HTTP/1.1\r\n${lines.join('')}\r\n`);
      for (const [from, to] of [
        [near, far],
        [far, near],
      ] as const) {
        for (const event of ['error', 'close']) from.on(event, () => to.destroy());
        from.pipe(to);
      }
    });
    await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
    await use({
      url: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}/`,
      spoil: (files, fate) => new Promise((onhit) => (rule = { files, fate, onhit })),
      heal() {
        rule = null;
        for (const pass of stalled.splice(0)) pass();
      },
    });
    for (const socket of sockets) socket.destroy();
    await new Promise((closed) => proxy.close(closed));
  },
});
