/** Three classic client bugs, each with a switch for its fix. The browser tests and the benchmark run them too. */

import type { KeeperError } from '../../../../src/client/api.ts';
import type { ClientContext, Program } from '../../../../src/extras/simulate/program.ts';
import { CreateMode } from '../../../../src/core/wire/createModes.ts';
import { ErrorCode } from '../../../../src/core/wire/errorCodes.ts';

const ROUND_COUNT = 10;

const has = (error: unknown, code: number): boolean => (error as KeeperError).code === code;

async function retry<T>(operation: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await operation();
    } catch (error) {
      if (!has(error, ErrorCode.ConnectionLoss)) throw error;
    }
  }
}

/** `blind` retries a write whose reply was lost, and so counts twice. */
export const counter =
  (retries: 'blind' | 'checked'): Program =>
  async ({ admin, clients, assert }) => {
    const parse = ({ data }: { data: Uint8Array | null }) =>
      JSON.parse(new TextDecoder().decode(data ?? undefined)) as {
        count: number;
        last: Record<string, number>;
      };
    await admin((zk) => zk.create('/counter', JSON.stringify({ count: 0, last: {} })));
    const done = [0, 0, 0];

    await clients(3, async ({ zk, name, index, sleep, random }) => {
      for (let round = done[index] ?? 0; round < ROUND_COUNT; done[index] = ++round) {
        await sleep(random(0, 4000));
        for (;;) {
          try {
            const node = await zk.getData('/counter');
            const { count, last } = parse(node);
            if (retries === 'checked' && last[name] === round) break;
            const next = { count: count + 1, last: { ...last, [name]: round } };
            await zk.setData('/counter', JSON.stringify(next), node.stat.version);
            break;
          } catch (error) {
            if (!has(error, ErrorCode.BadVersion) && !has(error, ErrorCode.ConnectionLoss))
              throw error;
          }
        }
      }
    });

    const { count } = parse(await admin((zk) => zk.getData('/counter')));
    assert(count === 30, `30 increments, but the counter is ${count}`);
  };

/** What a client does when its `create` ends in ConnectionLoss. Only `syncAndLook` leaves no orphan. */
type Recovery = 'createAgain' | 'look' | 'syncAndLook';

async function withLock(
  { zk, sleep, random }: ClientContext,
  recovery: Recovery,
  task: (token: number) => Promise<void>,
): Promise<void> {
  const gone = (path: string): Promise<void> =>
    new Promise((resolve, reject) => {
      const wake = (): void => (stop(), resolve());
      const stop = zk.on('state', wake);
      retry(() => zk.exists(path, wake)).then((stat) => stat ?? wake(), reject);
    });
  async function enqueue(): Promise<string> {
    for (;;) {
      try {
        return await zk.create('/lock/n-', null, { mode: CreateMode.EPHEMERAL_SEQUENTIAL });
      } catch (error) {
        if (!has(error, ErrorCode.ConnectionLoss)) throw error;
      }
      if (recovery === 'createAgain') continue;
      const [found] = await retry(async () => {
        if (recovery === 'syncAndLook') await zk.sync('/lock');
        return zk.getEphemerals('/lock');
      });
      if (found !== undefined) return found;
    }
  }

  for (let round = 0; round < ROUND_COUNT; round++) {
    await sleep(random(0, 4000));
    const mine = await enqueue();
    for (;;) {
      const { children } = await retry(() => zk.getChildren('/lock'));
      const ahead = children
        .filter((child) => `/lock/${child}` < mine)
        .sort()
        .at(-1);
      if (ahead === undefined) break;
      await gone(`/lock/${ahead}`);
    }
    await task(Number(mine.slice(-10)));
    await retry(() => zk.delete(mine)).catch((error: unknown) => {
      if (!has(error, ErrorCode.NoNode)) throw error;
    });
  }
}

export const lock =
  (recovery: Recovery): Program =>
  async ({ admin, clients }) => {
    await admin((zk) => zk.create('/lock'));
    await clients(3, (client) => withLock(client, recovery, () => client.sleep(200)));
  };

/** `unfenced` storage accepts the late write of a holder that was paused past its session. */
export const deposits =
  (storageKind: 'unfenced' | 'fenced'): Program =>
  async ({ admin, clients, assert, remote }) => {
    await admin((zk) => zk.create('/lock'));
    let balance = 0;
    let count = 0;
    let newest = -1;
    const storage = remote({
      read(token: number) {
        newest = Math.max(newest, token);
        return balance;
      },
      write(token: number, value: number) {
        if (storageKind === 'fenced' && token < newest) return;
        balance = value;
        assert(balance === ++count, `${count} deposits, but the balance is ${balance}`);
      },
    });
    await clients(3, (client) =>
      withLock(client, 'syncAndLook', async (token) => {
        const value = await storage.read(token);
        await client.sleep(200);
        if (client.zk.state === 'connected') await storage.write(token, value + 1);
      }),
    );
  };

export const CLASSIC_BUGS: Readonly<Record<string, Program>> = {
  counter: counter('blind'),
  lock: lock('createAgain'),
  lockWithoutSync: lock('look'),
  deposits: deposits('unfenced'),
};
