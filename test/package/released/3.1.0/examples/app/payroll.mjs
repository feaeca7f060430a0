// Pays the invoices that appear in /invoices, while it owns the ephemeral znode /leader.
// It reads its connect string from ZK_HOSTS, and prints its URL once it has started. With BUGS=1 it has two common bugs.

import { createServer } from 'node:http';
import { connect, CreateMode, ErrorCode } from 'tabkeeper/client';
import { retry } from 'tabkeeper/recipes';

const hasBugs = process.env.BUGS === '1';
const sessionTimeoutMs = Number(process.env.ZK_SESSION_TIMEOUT_MS ?? 30_000);
const zk = await connect(process.env.ZK_HOSTS, { sessionTimeoutMs });
const state = { isLeader: false, paid: [] };

/** The test's fixture passes these lines to ensemble.note. */
const note = (text) => console.error(`note: ${text}`);

function pay(invoice) {
  // Bug 1: while it is disconnected, its session can expire and another instance can take over.
  if (!state.isLeader || (zk.state !== 'connected' && !hasBugs)) return 'standby';
  if (!state.paid.includes(invoice)) {
    state.paid.push(invoice);
    note(`paid invoice ${invoice}`);
  }
  return 'paid';
}

async function payListed() {
  const watcher = () => void payListed();
  // Bug 2: it reads first and watches afterwards, and so misses an invoice that arrives in between.
  const { children } = await retry(() => zk.getChildren('/invoices', !hasBugs && watcher));
  for (const invoice of children) pay(invoice);
  if (hasBugs) await retry(() => zk.getChildren('/invoices', watcher));
}

async function runForLeader() {
  let leader = null;
  while (leader === null) {
    await retry(() => zk.create('/leader', '', { mode: CreateMode.EPHEMERAL })).catch((error) => {
      if (error.code !== ErrorCode.NodeExists) throw error;
    });
    leader = await retry(() => zk.exists('/leader', () => void runForLeader()));
  }
  if (leader.ephemeralOwner !== zk.sessionId) return;
  state.isLeader = true;
  note('became the leader');
  await payListed();
}

zk.on('state', (now) => now === 'expired' && process.exit(1));
await runForLeader();
const server = createServer(({ method, url }, response) =>
  response.end(method === 'GET' ? JSON.stringify(state) : pay(url.slice(1))),
);
server.listen(0, '127.0.0.1', () => console.log(`http://127.0.0.1:${server.address().port}`));
