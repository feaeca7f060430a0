/** The options of the room server in 3.1.0: `--port`, `PORT`, `--host`, `--https` and `--embed`. Change it only by the changelog's upgrade steps. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import { createRequire } from 'node:module';
import { createServer } from 'node:net';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

const installed = createRequire(import.meta.url).resolve('tabkeeper/package.json');
const program = join(installed, '../bin/tabkeeper.js');

/** Starts the room server, and hands the links that it prints to `use`. */
async function withLinks(args, env, use) {
  const server = spawn(process.execPath, [program, ...args], {
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  try {
    let output = '';
    for await (const chunk of server.stdout) {
      output += chunk;
      if (!output.includes('Ctrl+C')) continue;
      return await use(output.match(/https?:\/\/\S+/g).map((link) => new URL(link)));
    }
    throw new Error(`${args.join(' ')} ended with: ${output}`);
  } finally {
    server.kill();
  }
}

/** Expects the app at the link. Returns who may embed it. */
async function embeddersAt(link) {
  // The certificate is made on the spot, so nobody has signed it.
  const request = (link.protocol === 'https:' ? https : http).get(link, {
    rejectUnauthorized: false,
  });
  const [response] = await once(request, 'response');
  assert.match(await text(response), /<title>Tabkeeper/);
  return /frame-ancestors ([^;]*)/.exec(response.headers['content-security-policy'])[1];
}

async function takePort() {
  const holder = createServer().listen(0, '127.0.0.1').unref();
  await once(holder, 'listening');
  return { holder, port: holder.address().port };
}

async function freePort() {
  const { holder, port } = await takePort();
  await once(holder.close(), 'close');
  return port;
}

const taken = await takePort();
const wanted = await freePort();
await withLinks(['--port', String(wanted)], { PORT: String(taken.port) }, async (links) => {
  assert.deepEqual(links.map(String), [`http://127.0.0.1:${wanted}/`]);
  assert.equal(await embeddersAt(links[0]), "'self'");
});

const free = await freePort();
await withLinks([], { PORT: String(free) }, async ([link]) => {
  assert.equal(Number(link.port), free);
  await embeddersAt(link);
});

const ownAddresses = Object.values(networkInterfaces())
  .flat()
  .filter(({ family, internal }) => family === 'IPv4' && !internal)
  .map(({ address }) => address);
const embedders = ['https://app.example', 'http://127.0.0.1:3000'];
const embed = embedders.flatMap((origin) => ['--embed', origin]);
await withLinks(['--host', '--https', '--port', '0', ...embed], {}, async (links) => {
  assert.deepEqual(
    new Set(links.map(({ protocol, hostname }) => `${protocol}//${hostname}`)),
    new Set([...ownAddresses, '127.0.0.1'].map((address) => `https://${address}`)),
  );
  for (const link of links) assert.equal(await embeddersAt(link), `'self' ${embedders.join(' ')}`);
});
