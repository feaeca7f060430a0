/** Checks that every call does its work, and that no two live sessions work at the same time. */
export default (withLock) =>
  async function program({ admin, clients, assert, observe, stopFaults }) {
    await admin((zk) => zk.create('/lock'));
    const done = {};
    const working = new Set();
    const creators = new Set();
    observe(({ type, method, client }) => {
      if (type === 'request' && /^(create|multi|transaction)/.test(method)) creators.add(client);
    });

    // No lock can stop a client that has not yet noticed that its session has expired.
    async function checkOverlap(first, second) {
      await stopFaults();
      const isExcused = first.zk.state === 'expired' || second.zk.state === 'expired';
      assert(isExcused, `${first.name} and ${second.name} held the lock at the same time.`);
    }
    let verdict = null;

    await clients(3, async (client) => {
      const { name, sleep, random } = client;
      async function work() {
        assert(creators.has(name), `${name} called work() without creating a znode.`);
        for (const other of working) verdict = checkOverlap(other, client);
        working.add(client);
        await sleep(200);
        working.delete(client);
        await verdict;
        done[name]++;
      }
      done[name] ??= 0;
      while (done[name] < 2) {
        const before = done[name];
        await sleep(random(0, 100));
        await withLock({ ...client, work });
        assert(done[name] === before + 1, `${name} must await work() exactly once in each call.`);
      }
    });
  };
