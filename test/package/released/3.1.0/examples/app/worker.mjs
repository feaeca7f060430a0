// A worker that follows /config, and counts orders in /total while it owns the ephemeral znode /owner.
// It reads its connect string from ZK_HOSTS, and prints its URL once it has started. With BUGS=1 it has three common bugs.

import { createServer } from 'node:http';
import { connect, CreateMode, ErrorCode } from 'tabkeeper/client';
import { retry } from 'tabkeeper/recipes';

const hasBugs = process.env.BUGS === '1';
const state = { sessions: 0, isOwner: false, config: null };
const text = ({ data }) => new TextDecoder().decode(data);
let zk;

async function openSession() {
  // Bug 1: it believes that it is still the owner, although the expiry has deleted /owner.
  if (!hasBugs) state.isOwner = false;
  zk = await connect(process.env.ZK_HOSTS, { sessionTimeoutMs: 30_000 });
  zk.on('state', (now) => {
    if (now === 'expired') void openSession();
  });
  await readConfig(true);
  if (!state.isOwner) await claim();
  console.error(`session ${++state.sessions} is open`);
}

async function readConfig(isFirst) {
  // Bug 2: a watch fires once, and it sets only the first.
  const watcher = isFirst || !hasBugs ? () => readConfig(false) : false;
  state.config = text(await retry(() => zk.getData('/config', watcher)));
  console.error(`the configuration is ${state.config}`);
}

async function claim() {
  let owner = null;
  while (owner === null) {
    await retry(() => zk.create('/owner', '', { mode: CreateMode.EPHEMERAL })).catch((error) => {
      if (error.code !== ErrorCode.NodeExists) throw error;
    });
    owner = await retry(() => zk.exists('/owner', claim));
  }
  state.isOwner = owner.ephemeralOwner === zk.sessionId;
  console.error(state.isOwner ? 'active' : 'standby');
}

async function count(order) {
  if (!state.isOwner || zk.state !== 'connected') return 'standby';
  await retry(async () => {
    await zk.sync('/total');
    const total = await zk.getData('/total');
    const [number, lastOrder] = text(total).split(' after ');
    // Bug 3: after ConnectionLoss, the first attempt may have counted the order.
    if (lastOrder === order && !hasBugs) return;
    await zk.setData('/total', `${Number(number) + 1} after ${order}`, total.stat.version);
  });
  console.error(`counted ${order}`);
  return 'counted';
}

await openSession();
const server = createServer(({ method, url }, response) => {
  if (method === 'GET') return response.end(JSON.stringify(state));
  count(url.slice(1)).then(
    (answer) => response.end(answer),
    (error) => response.writeHead(500).end(error.message),
  );
});
server.listen(0, '127.0.0.1', () => console.log(`http://127.0.0.1:${server.address().port}`));
