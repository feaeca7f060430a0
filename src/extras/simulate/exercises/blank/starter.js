import { retry } from 'tabkeeper/recipes';

export default async function ({ admin, clients, assert }) {
  // admin() is for setting up and checking. No fault affects it.
  await admin((zk) => zk.create('/app'));

  // These clients run at the same time, under faults.
  await clients(3, async ({ zk, name, log }) => {
    await retry(() => zk.setData('/app', name));
    log('wrote to /app');
  });

  const { stat } = await admin((zk) => zk.getData('/app'));
  const writes = stat.version;
  assert(writes === 3, `Expected 3 writes, but found ${writes}.`);
}
