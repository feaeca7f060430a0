/** Shared by the recorder and by the check of what it recorded. */

import { listMembers, startServer } from '../1.2.0/servers.mjs';
import { readTree } from '../readTree.mjs';

/** Leaves out `/zookeeper/config`, which has the ports of the current run. */
export const readStoredTree = async (zk) =>
  JSON.parse(await readTree(zk)).filter(({ path }) => path !== '/zookeeper/config');

/** Runs servers 1 and 2 of three, and passes a client of server 1 to `use`. */
export async function withQuorum({ program, connect, root }, use) {
  const members = await listMembers();
  const servers = await Promise.all([1, 2].map((id) => startServer(program, root, id, members)));
  try {
    const zk = await connect(servers[0].address);
    const result = await use(zk);
    await zk.close();
    return result;
  } finally {
    for (const { stop } of servers) await stop();
  }
}
