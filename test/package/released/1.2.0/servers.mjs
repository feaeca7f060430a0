/** Runs `tabkeeper server` on the folders `server-<id>`. Shared by the recorder and by the check of what it recorded. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort, startCommand } from '../helpers.mjs';

/** The `server.N` lines of three servers. */
export async function listMembers() {
  const line = async (id) => `server.${id}=127.0.0.1:${await freePort()}:${await freePort()}`;
  return [await line(1), await line(2), await line(3)];
}

/** Resolves when the server serves. Without `members`, it is standalone. */
export async function startServer(program, root, id, members = []) {
  const [dataDir, config] = [join(root, `server-${id}`), join(root, `zoo-${id}.cfg`)];
  const port = await freePort();
  mkdirSync(dataDir, { recursive: true });
  if (members.length > 0) writeFileSync(join(dataDir, 'myid'), String(id));
  const lines = [
    `dataDir=${dataDir.replaceAll('\\', '/')}`,
    `clientPort=${port}`,
    'clientPortAddress=127.0.0.1',
    'tickTime=2000',
    'initLimit=10',
    'syncLimit=5',
    'preAllocSize=16',
    'autopurge.purgeInterval=1',
    'admin.enableServer=false',
  ];
  writeFileSync(config, [...lines, ...members].join('\n'));
  const { stop } = await startCommand(program, ['server', config], /Serving clients/);
  return { address: `127.0.0.1:${port}`, stop };
}

/** Runs server 1 alone, and passes a client of it to `use`. */
export async function withStandalone({ program, connect, root }, use) {
  const server = await startServer(program, root, 1);
  try {
    const zk = await connect(server.address);
    const result = await use(zk);
    await zk.close();
    return result;
  } finally {
    await server.stop();
  }
}

/** Starts two empty servers and then server 1, whose data they replace. */
export async function joinEmptyMajority(program, root) {
  const members = await listMembers();
  const servers = await Promise.all([2, 3].map((id) => startServer(program, root, id, members)));
  try {
    servers.push(await startServer(program, root, 1, members));
  } finally {
    for (const { stop } of servers) await stop();
  }
}
