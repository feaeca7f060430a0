/** Checks that every task is handled and removed, and is handled again only after a session has expired. */
export default (worker) =>
  async function program({ admin, clients, assert, random, isExpired }) {
    const tasks = [1, 2, 3].map((number) => `task-${number}${random(10, 99)}`);
    await admin(async (zk) => {
      for (const path of ['/claims', '/tasks']) await zk.create(path);
      for (const task of tasks) await zk.create(`/tasks/${task}`);
    });
    const handlers = new Map();
    const hasExpired = ({ zk }) => isExpired(zk) && zk.state !== 'closed';

    await clients(2, async (client) => {
      async function handle(task) {
        assert(
          tasks.includes(task),
          `${client.name} handled "${task}", which is not a task's name.`,
        );
        const first = handlers.get(task);
        const problem = `${task} was handled twice, by ${first?.name} and by ${client.name}.`;
        assert(first === undefined || hasExpired(first) || hasExpired(client), problem);
        handlers.set(task, client);
        client.log(`handles ${task}`);
        await client.sleep(200);
      }
      await worker({ ...client, handle });
    });

    for (const task of tasks) assert(handlers.has(task), `Nobody handled ${task}.`);
    const { children } = await admin((zk) => zk.getChildren('/tasks'));
    assert(children.length === 0, `${children[0]} was handled, but is still in the queue.`);
  };
