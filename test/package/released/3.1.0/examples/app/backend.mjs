// A backend of which only one instance may accept orders: the one that holds the lock.
// It reads its connect string from ZK_HOSTS, and prints its URL when it listens.

import { createServer } from 'node:http';
import { connect } from 'tabkeeper/client';
import { waitForDeletion, withLock } from 'tabkeeper/recipes';

// The lock lasts as long as the session, so the session must outlast a failover.
const sessionTimeoutMs = Number(process.env.ZK_SESSION_TIMEOUT_MS ?? 30_000);
const zk = await connect(process.env.ZK_HOSTS, { sessionTimeoutMs });
let lease = null;

async function handle({ method, url }) {
  // While it is disconnected, the backend cannot know whether it still has the lock.
  if (lease === null || zk.state !== 'connected') return [503, 'standby'];
  if (method === 'GET') return [200, 'active'];
  // The check makes the write fail if the lock has been lost in the meantime.
  await zk.transaction().check(lease.path, -1).setData('/last-order', url.slice(1)).commit();
  return [200, 'saved'];
}

const server = createServer((request, response) => {
  handle(request).then(
    ([status, text]) => response.writeHead(status).end(text),
    (error) => response.writeHead(500).end(error.message),
  );
});
server.listen(0, '127.0.0.1', () => console.log(`http://127.0.0.1:${server.address().port}`));

// lease.signal aborts at every disconnection. This backend can keep the lock beyond that,
// because each of its writes checks the lock's znode.
try {
  await withLock(zk, '/lock', async (granted) => {
    lease = granted;
    await waitForDeletion(zk, lease.path);
  });
  console.error('The backend exits: its lock was deleted.');
} catch (error) {
  console.error(`The backend exits: ${error.message}`);
}
process.exit(1);
