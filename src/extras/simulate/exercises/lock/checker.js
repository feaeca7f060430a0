/** Checks that every call does its work, and that no two live sessions work at the same time. */
export default (withLock) =>
  async function program({ admin, clients, assert, observe, isExpired }) {
    await admin((zk) => zk.create('/lock'));
    const done = {};
    const working = new Set();
    const creators = new Set();
    observe(({ type, method, client }) => {
      if (type === 'request' && /^(create|multi|transaction)/.test(method)) creators.add(client);
    });

    // No lock can stop a client that has not yet noticed that its session has expired.
    const hasExpired = ({ zk }) => isExpired(zk) && zk.state !== 'closed';

    await clients(3, async (client) => {
      const { name, sleep, random } = client;
      async function work() {
        assert(creators.has(name), `${name} called work() without creating a znode.`);
        for (const other of working) {
          const problem = `${other.name} and ${name} hold the lock at the same time.`;
          assert(hasExpired(other) || hasExpired(client), problem);
        }
        working.add(client);
        await sleep(200);
        working.delete(client);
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
