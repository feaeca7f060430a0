/** Shared by the recorder and by the tests that open what it recorded. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';

/** Runs `tabkeeper <args>` until it prints `ready`. Returns the process, the match, and a function that stops it. */
export async function startCommand(program, args, ready = /^/) {
  const child = spawn(process.execPath, [program, ...args], { stdio: ['pipe', 'pipe', 'inherit'] });
  const exited = once(child, 'exit');
  const stop = (signal = 'SIGTERM') => {
    child.kill(signal);
    return exited;
  };
  let output = '';
  for await (const chunk of child.stdout.iterator({ destroyOnReturn: false })) {
    output += chunk;
    const match = ready.exec(output);
    if (match === null) continue;
    child.stdout.resume();
    return { child, match, stop };
  }
  throw new Error(`tabkeeper ${args.join(' ')} exited with: ${output}`);
}

const givenPorts = new Set();

/** Never the same one twice. The system offers a port again until the server that it is meant for has started. */
export async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  await once(server.close(), 'close');
  if (givenPorts.has(port)) return freePort();
  givenPorts.add(port);
  return port;
}

/** Runs a room server, `join` on `folder`, and a bridge, and passes a client of that room to `use`. */
export async function withJoinedRoom({ program, connect, fragment, folder }, use) {
  const commands = [];
  const start = async (args, ready) => {
    commands.push(await startCommand(program, args, ready));
    return commands.at(-1);
  };
  try {
    const { match } = await start(['--port', '0'], /http:\S+/);
    const link = `${match[0]}${fragment}`;
    const port = await freePort();
    await start(['join', link, '--data', folder]);
    await start(['bridge', link, '--port', String(port)], new RegExp(`127.0.0.1:${port}`));
    const zk = await connect(`127.0.0.1:${port}`, { connectTimeoutMs: 60_000 });
    try {
      return await use(zk);
    } finally {
      await zk.close();
    }
  } finally {
    for (const { stop } of commands.reverse()) await stop();
  }
}

/** An empty page of the app's origin, for access to its storage. */
export async function openBlankPage(context, appUrl) {
  const page = await context.newPage();
  await page.route('**/blank', (route) => route.fulfill({ contentType: 'text/html', body: '' }));
  await page.goto(`${appUrl}blank`);
  return page;
}

/** Runs in a page. Fills the origin private file system. Trailing zeros are implied by `size`. */
export async function restorePrivateFiles(files) {
  const folder = await navigator.storage.getDirectory();
  for (const { name, size, bytes } of files) {
    const content = new Uint8Array(size);
    content.set(Uint8Array.from(atob(bytes), (letter) => letter.charCodeAt(0)));
    const writer = await (await folder.getFileHandle(name, { create: true })).createWritable();
    await writer.write(content);
    await writer.close();
  }
}
