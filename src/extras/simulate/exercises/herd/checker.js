/** Checks that clients take turns in order, and that they do not all watch the same znode. */
export default (waitForTurn) =>
  async function program({ admin, clients, assert, observe, CreateMode, ErrorCode }) {
    await admin((zk) => zk.create('/lock'));
    const queue = new Set();
    const holders = new Set();
    const woken = new Map();
    let hasDisconnected = false;
    observe(({ type, state, path, client }) => {
      if (type === 'state' && state === 'disconnected') hasDisconnected = true;
      if (type !== 'watch' || holders.has(client)) return;
      const names = woken.get(path) ?? new Set();
      woken.set(path, names.add(client));
      const [first, second, third] = [...names].sort();
      const problem = `Watches on ${path} woke ${first}, ${second} and ${third}, but only one client can be next.`;
      assert(third === undefined, problem);
    });

    async function enqueue(zk) {
      for (let isRetry = false; ; isRetry = true) {
        try {
          const [created] = isRetry ? await zk.sync().then(() => zk.getEphemerals('/lock')) : [];
          const mode = CreateMode.EPHEMERAL_SEQUENTIAL;
          return created ?? (await zk.create('/lock/n-', '', { mode }));
        } catch (error) {
          if (error.code !== ErrorCode.ConnectionLoss) throw error;
        }
      }
    }

    // A client releases the lock by returning, which closes its session.
    await clients(5, async (client) => {
      const { zk, name, index, sleep } = client;
      await sleep(index * 100);
      const mine = await enqueue(zk);
      queue.add(mine);
      // One client gives up before its turn.
      if (index !== 3) {
        await sleep(500 - index * 100);
        await waitForTurn({ ...client, mine });
        holders.add(name);
        for (const ahead of [...queue].filter((znode) => znode < mine)) {
          const stat = await admin((checker) => checker.exists(ahead));
          assert(stat === null, `${name} took the lock while ${ahead} was ahead in the queue.`);
        }
      }
      await sleep(index === 3 ? 1500 : 1000);
      queue.delete(mine);
    });
    assert(woken.size > 0 || hasDisconnected, 'The clients poll instead of using watches.');
  };
