/** Checks that each call adds exactly 1 to the counter. */
export default (increment) =>
  async function program({ admin, clients, assert }) {
    await admin((zk) => zk.create('/counter', '0'));
    const done = {};

    await clients(3, async (client) => {
      const { name, sleep, random } = client;
      for (done[name] ??= 0; done[name] < 2; done[name]++) {
        await sleep(random(0, 300));
        await increment({ ...client, id: `${name}-${done[name] + 1}` });
      }
    });

    const { data, stat } = await admin((zk) => zk.getData('/counter'));
    const count = new TextDecoder().decode(data ?? undefined);
    assert(count === '6', `There were 6 increments, but the counter is ${count}.`);
    assert(stat.version >= 6, 'The counter is 6, but not every increment wrote to it.');
  };
