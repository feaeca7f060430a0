/** Checks that there are never two leaders, that there is one in the end, and that it gets a successor. */
export default (campaign) =>
  async function program({ clients, assert, sleep, stopFaults }) {
    let leader = null;

    void clients(3, async (client) => {
      const { zk, name } = client;
      let isRunning = true;
      const candidate = { zk, name };
      const shutdown = new Promise((resolve) => (candidate.shutDown = resolve));
      function startLeading() {
        if (!isRunning || leader === candidate) return;
        assert(leader === null, `${leader?.name} and ${name} are both leading.`);
        client.log('starts leading');
        leader = candidate;
      }
      function stopLeading() {
        if (leader !== candidate) return;
        client.log('stops leading');
        leader = null;
      }
      async function run() {
        await campaign({ ...client, startLeading, stopLeading });
        // Rejects once the session has expired, which starts the client again.
        for (;;) await Promise.all([zk.connected(), client.sleep(500)]);
      }
      try {
        await Promise.race([run(), shutdown]);
      } finally {
        stopLeading();
        isRunning = false;
      }
    });

    await sleep(3000);
    await stopFaults();
    await sleep(5000);
    assert(leader !== null, 'Nobody is leading, although all faults are over.');
    const { zk, name, shutDown } = leader;
    const znodes = await zk.getEphemerals('/');
    assert(znodes.length > 0, `${name} is leading without an ephemeral znode.`);
    shutDown();
    await sleep(5000);
    assert(leader !== null, `${name} shut down, and nobody took over.`);
  };
