/** Shortcuts and half solutions that each exercise's checker must reject. */

interface Cheat {
  readonly id: string;
  readonly name: string;
  /** Makes the cheat's source from that of the solution. */
  readonly edit: (solution: string) => string;
  readonly message: RegExp;
}

const body = (code: string) => (): string =>
  `import { CreateMode } from 'tabkeeper/client';
  import { retry } from 'tabkeeper/recipes';
  export default async (client) => { const { zk, name, sleep } = client; ${code} };`;

const replacing = (from: string | RegExp, to: string) => (solution: string) =>
  solution.replace(from, to);

export const CHEATS: readonly Cheat[] = [
  {
    id: 'counter',
    name: 'writing the answer',
    edit: body(`if (client.id === 'Alice-1') await zk.setData('/counter', '6');`),
    message: /not every increment/,
  },
  {
    id: 'config-watch',
    name: 'making a value up',
    edit: body(`client.apply('v1');`),
    message: /never in \/config/,
  },
  {
    id: 'config-watch',
    name: 'polling',
    edit: body(`for (;; await sleep(1000)) {
      client.apply(new TextDecoder().decode((await retry(() => zk.getData('/config'))).data));
    }`),
    message: /polls/,
  },
  {
    id: 'lock',
    name: 'working without ZooKeeper',
    edit: body(`await sleep(client.index * 5000); await client.work();`),
    message: /without creating a znode/,
  },
  {
    id: 'lock',
    name: 'not waiting in the queue',
    edit: replacing('ahead === undefined', 'true'),
    message: /at the same time/,
  },
  {
    id: 'lock',
    name: 'not awaiting the work',
    edit: replacing('await work()', 'work()'),
    message: /exactly once/,
  },
  {
    id: 'herd',
    name: 'polling',
    edit: replacing(
      'await waitForDeletion(zk, ahead)',
      'await new Promise((r) => setTimeout(r, 500))',
    ),
    message: /poll/,
  },
  {
    id: 'herd',
    name: 'watching the holder',
    edit: replacing('waitForDeletion(zk, ahead)', 'waitForDeletion(zk, queue[0])'),
    message: /only one client can be next/,
  },
  {
    id: 'herd',
    name: 'not reading the queue again',
    edit: replacing('await waitForDeletion', 'return waitForDeletion'),
    message: /was ahead in the queue/,
  },
  {
    id: 'fencing',
    name: 'depositing without ZooKeeper',
    edit: body(`await client.storage.write((await client.storage.read()) + 1);`),
    message: /without taking a lock/,
  },
  {
    id: 'fencing',
    name: 'giving up after a refused write',
    edit: replacing(/isDone = (await .*)/, '$1 isDone = true;'),
    message: /exactly one deposit/,
  },
  {
    id: 'fencing',
    name: 'fencing only the write',
    edit: replacing('read(token)', 'read()'),
    message: /deposit changed it/,
  },
  {
    id: 'election',
    name: 'not leading again after a reconnect',
    edit: replacing("zk.on('state', update)", "zk.on('state', stopLeading)"),
    message: /Nobody is leading/,
  },
  {
    id: 'election',
    name: 'appointing a leader without ZooKeeper',
    edit: body(`if (name === 'Alice') client.startLeading();`),
    message: /without an ephemeral znode/,
  },
  {
    id: 'election',
    name: 'having only one candidate',
    edit: body(`if (name !== 'Alice') return;
      await zk.create('/leader', '', { mode: CreateMode.EPHEMERAL });
      client.startLeading();`),
    message: /nobody took over/,
  },
  {
    id: 'membership',
    name: 'a persistent znode',
    edit: replacing('CreateMode.EPHEMERAL', 'CreateMode.PERSISTENT'),
    message: /would stay/,
  },
  {
    id: 'membership',
    name: 'leaving the restart to the simulator',
    edit: replacing('zk = await retry(connect);', 'throw error;'),
    message: /gave up/,
  },
  {
    id: 'work-queue',
    name: 'guessing a task',
    edit: body(`await client.handle('task-1');`),
    message: /not a task/,
  },
  {
    id: 'work-queue',
    name: 'ignoring the claims',
    edit: replacing('stat?.ephemeralOwner !== zk.sessionId', 'false'),
    message: /handled twice/,
  },
];
