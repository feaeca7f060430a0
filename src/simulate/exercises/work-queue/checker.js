/** Checks that every task is handled and removed, and is handled again only after a session has expired. */
export default (worker) =>
  async function program({ admin, clients, assert, random, stopFaults }) {
    const tasks = [1, 2, 3].map((number) => `task-${number}${random(10, 99)}`);
    await admin(async (zk) => {
      for (const path of ['/claims', '/tasks']) await zk.create(path);
      for (const task of tasks) await zk.create(`/tasks/${task}`);
    });
    const handlers = new Map();
    let verdict = null;

    async function checkRepeat(task, first, second) {
      await stopFaults();
      const isExcused = first.zk.state === 'expired' || second.zk.state === 'expired';
      assert(isExcused, `${task} was handled twice, by ${first.name} and by ${second.name}.`);
    }

    await clients(2, async (client) => {
      async function handle(task) {
        assert(
          tasks.includes(task),
          `${client.name} handled "${task}", which is not a task's name.`,
        );
        if (handlers.has(task)) verdict = checkRepeat(task, handlers.get(task), client);
        handlers.set(task, client);
        client.log(`handles ${task}`);
        await client.sleep(200);
        await verdict;
      }
      await worker({ ...client, handle });
    });

    await verdict;
    for (const task of tasks) assert(handlers.has(task), `Nobody handled ${task}.`);
    const { children } = await admin((zk) => zk.getChildren('/tasks'));
    assert(children.length === 0, `${children[0]} was handled, but is still in the queue.`);
  };
