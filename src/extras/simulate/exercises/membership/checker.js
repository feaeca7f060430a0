/** Checks that every running client has its own ephemeral znode once the faults are over. */
export default (join) =>
  async function program({ admin, clients, assert, sleep, stopFaults, ErrorCode }) {
    const names = ['Alice', 'Bob', 'Carol'];
    await admin((zk) => zk.create('/members'));

    void clients(names, async (client) => {
      try {
        await join(client);
      } catch (error) {
        // Rethrowing this one would start the client again, and so do its job for it.
        const hasExpired = [error?.code, error?.cause?.code].includes(ErrorCode.SessionExpired);
        assert(!hasExpired, `${client.name} gave up when the session expired.`);
        throw error;
      }
      await new Promise(() => {});
    });

    await sleep(3000);
    await stopFaults();
    await sleep(5000);
    await admin(async (zk) => {
      for (const name of names) {
        const stat = await zk.exists(`/members/${name}`);
        assert(stat !== null, `${name} is running, but is missing from /members.`);
        assert(stat.ephemeralOwner !== 0n, `/members/${name} would stay if ${name} crashed.`);
      }
    });
  };
