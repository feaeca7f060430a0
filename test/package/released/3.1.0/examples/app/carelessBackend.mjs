// backend.mjs with a common bug: it ignores Disconnected, and stops only when it hears that its session has expired.
// That news comes from a server, so it never arrives while the connection is silent.

import { createServer } from 'node:http';
import { connect } from 'tabkeeper/client';
import { withLock } from 'tabkeeper/recipes';

const sessionTimeoutMs = Number(process.env.ZK_SESSION_TIMEOUT_MS ?? 30_000);
const zk = await connect(process.env.ZK_HOSTS, { sessionTimeoutMs });
let hasLock = false;

const server = createServer(({ method }, response) => {
  // The bug. backend.mjs also requires zk.state === 'connected' here.
  if (!hasLock) response.writeHead(503).end('standby');
  else response.end(method === 'GET' ? 'active' : 'saved');
});
server.listen(0, '127.0.0.1', () => console.log(`http://127.0.0.1:${server.address().port}`));

zk.on('state', (state) => state === 'expired' && process.exit(1));
await withLock(zk, '/lock', () => {
  hasLock = true;
  return new Promise(() => {});
});
