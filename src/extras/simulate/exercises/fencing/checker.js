/** Checks that every call makes one deposit, and that no deposit overwrites another. */
export default (deposit) =>
  async function program({ admin, clients, assert, observe }) {
    await admin((zk) => zk.create('/lock'));
    const done = {};
    const creators = new Set();
    observe(({ type, method, client }) => {
      if (type === 'request' && /^(create|multi|transaction)/.test(method)) creators.add(client);
    });
    let balance = 0;
    let newest = -1;
    let lastWrite = null;

    function isCurrent(token) {
      if (token === undefined) return true;
      const isNumber = typeof token === 'bigint' || Number.isFinite(token);
      assert(isNumber, 'A token must be a number or a bigint.');
      if (token > newest) newest = token;
      return token >= newest;
    }

    await clients(2, async (client) => {
      const { name, remote, sleep, random } = client;
      const database = remote({
        read(token) {
          isCurrent(token);
          return balance;
        },
        write(value, token) {
          assert(creators.has(name), `${name} wrote to the storage without taking a lock.`);
          if (!isCurrent(token)) return false;
          const problem = `The balance was ${balance}, and ${name}'s deposit changed it to ${value}.`;
          assert(value === balance + 1, problem);
          balance = value;
          done[name]++;
          return true;
        },
      });
      let hasReadToken = false;
      const storage = {
        read(token) {
          hasReadToken = token !== undefined;
          return database.read(token);
        },
        async write(value, token) {
          // Fencing only the write fails if a late write arrives just before it. Make that likely.
          if (token !== undefined && !hasReadToken) await lastWrite;
          lastWrite = database.write(value, token);
          return lastWrite;
        },
      };
      done[name] ??= 0;
      while (done[name] < 2) {
        const before = done[name];
        await sleep(random(0, 100));
        await deposit({ ...client, storage });
        assert(done[name] === before + 1, `${name} must make exactly one deposit in each call.`);
      }
    });
  };
