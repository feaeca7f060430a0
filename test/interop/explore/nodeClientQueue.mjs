/** Queues a job with node-zookeeper-client, and retries. `sequential` can queue it twice, and `named` is correct. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { promisify } from 'node:util';
import zookeeper from 'node-zookeeper-client';

const { CreateMode, Exception } = zookeeper;

async function connect(hosts) {
  const client = zookeeper.createClient(hosts, { spinDelay: 50 });
  client.connect();
  await once(client, 'connected');
  return (method, ...args) => promisify(client[method]).apply(client, args);
}

const admin = await connect(process.env.ZOOKEEPER_ADMIN_HOSTS);
const client = await connect(process.env.ZOOKEEPER_HOSTS);
const mode = process.argv[2] === 'named' ? CreateMode.PERSISTENT : CreateMode.PERSISTENT_SEQUENTIAL;

const submit = () =>
  client('create', '/jobs/job-', mode).catch(async (error) => {
    if (error.code === Exception.CONNECTION_LOSS) await submit();
    else if (error.code !== Exception.NODE_EXISTS) throw error;
  });

await admin('create', '/jobs');
await submit();
assert.equal((await admin('getChildren', '/jobs')).length, 1, 'the job is queued twice');
process.exit();
