/** Checks that every client ends up with the latest configuration, and learns of it through a watch. */
export default (follow) =>
  async function program({ admin, clients, assert, observe, random, sleep, stopFaults }) {
    const names = ['Alice', 'Bob'];
    const published = [];
    const applied = new Map();
    const notified = new Set();
    observe((event) => event.type === 'watch' && notified.add(event.client));

    async function publish() {
      const value = `v${published.length + 1}-${random(1000, 9999)}`;
      const isFirst = published.push(value) === 1;
      await admin((zk) => (isFirst ? zk.create('/config', value) : zk.setData('/config', value)));
    }
    function checkAll() {
      const latest = published.at(-1);
      for (const name of names) {
        const value = applied.get(name) ?? 'no configuration';
        assert(value === latest, `/config is ${latest}, but ${name} is left with ${value}.`);
      }
    }

    await publish();
    void clients(names, async (client) => {
      const { zk, name } = client;
      function apply(value) {
        const current = applied.get(name);
        assert(
          published.includes(value),
          `${name} applied "${value}", which was never in /config.`,
        );
        const isNewer = published.indexOf(value) >= published.indexOf(current);
        assert(isNewer, `${name} went back from ${current} to ${value}.`);
        applied.set(name, value);
      }
      await follow({ ...client, apply });
      // Rejects once the session has expired, which starts the client again.
      for (;;) await Promise.all([zk.connected(), client.sleep(500)]);
    });

    for (let round = 0; round < 2; round++) {
      await sleep(1000);
      await publish();
    }
    await sleep(1000);
    await stopFaults();
    await sleep(5000);
    checkAll();

    notified.clear();
    await publish();
    await sleep(5000);
    checkAll();
    for (const name of names) assert(notified.has(name), `${name} polls instead of using a watch.`);
  };
