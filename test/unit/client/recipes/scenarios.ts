/** What the recipes do on a real server. The unit tests run these on Tabkeeper, and the interop tests on Apache ZooKeeper. */

import { expect, onTestFinished, vi } from 'vitest';
import * as recipes from '../../../../src/client/recipes/recipes.ts';
import * as client from '../../../../src/platform/node/client.ts';
import { readFileSync } from 'node:fs';
import { evaluateModule } from '../../extras/simulate/exercises/evaluateModule.ts';

const { getLeader, increment, joinGroup, runForLeader, update, watchTree, withLock } = recipes;
const { ErrorCode } = client;
const WAIT = { timeout: 60_000, interval: 10 };

export const eventually = (check: () => unknown): Promise<unknown> => vi.waitFor(check, WAIT);

export const whenAborted = (signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => {
    if (signal.aborted) resolve();
    signal.addEventListener('abort', () => resolve());
  });

const textOf = (data: Uint8Array | null | undefined): string =>
  new TextDecoder().decode(data ?? undefined);

/** Opens sessions under a chroot of their own, and closes them when the test ends. */
export class Sessions {
  static #count = 0;
  readonly opened: client.ZooKeeper[] = [];
  readonly connectString: string;

  static async start(address: string): Promise<Sessions> {
    const sessions = new Sessions(`${address}/scenario-${Sessions.#count++}`);
    await (await sessions.connect()).create('/');
    onTestFinished(() => sessions.opened.forEach((zk) => void zk.close()));
    return sessions;
  }

  private constructor(connectString: string) {
    this.connectString = connectString;
  }

  readonly connect = async (): Promise<client.ZooKeeper> => {
    const options = { sessionTimeoutMs: 40_000, maxReconnectPauseMs: 20 };
    const zk = await client.connect(this.connectString, options);
    this.opened.push(zk);
    return zk;
  };

  /** Ends the newest session from outside, by resuming and closing it. Its own client competes to resume it. */
  async expireNewest(): Promise<void> {
    const victim = this.opened.at(-1);
    if (victim === undefined) throw new Error('there is no session');
    while (victim.state !== 'expired') {
      const thief = new client.ZooKeeper(this.connectString, { session: victim.session });
      await Promise.allSettled([thief.connected()]);
      await thief.close();
    }
  }
}

type Scenario = (sessions: Sessions) => Promise<void>;

const BEHAVIOURS: Readonly<Record<string, Scenario>> = {
  async 'a lock has one holder at a time, with growing tokens'({ connect }) {
    const tokens: bigint[] = [];
    let holderCount = 0;
    const contend = async (): Promise<void> => {
      const zk = await connect();
      await withLock(zk, '/a/b/lock', async ({ token }) => {
        expect(++holderCount).toBe(1);
        tokens.push(token);
        await zk.sync();
        holderCount--;
      });
    };
    await Promise.all([contend(), contend(), contend()]);
    expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => Number(a - b)));
    expect(tokens).toHaveLength(3);
  },

  async 'a lock is released when its work throws, and a waiter can give up'({ connect }) {
    const zk = await connect();
    const failing = withLock(zk, '/lock', async () => {
      const giveUp = new AbortController();
      const waiter = withLock(zk, '/lock', () => 'held', { signal: giveUp.signal });
      await eventually(async () => expect(await zk.getEphemerals()).toHaveLength(2));
      giveUp.abort(new Error('gave up'));
      await expect(waiter).rejects.toThrow('gave up');
      expect(await zk.getEphemerals()).toHaveLength(1);
      throw new Error('the work failed');
    });
    await expect(failing).rejects.toThrow('the work failed');
    expect(await zk.getEphemerals()).toEqual([]);
  },

  async 'a holder is told when its znode is deleted or its session ends'(sessions) {
    const zk = await sessions.connect();
    await withLock(zk, '/lock', async ({ signal }) => {
      const [znode = ''] = await zk.getEphemerals();
      expect(znode).toMatch(/^\/lock\/_c_[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}-lock-\d{10}$/);
      expect(signal.aborted).toBe(false);
      await zk.delete(znode);
      await whenAborted(signal);
    });
    await withLock(zk, '/lock', async ({ signal }) => {
      await sessions.expireNewest();
      expect(String(signal.reason)).toContain('may be lost');
    });
  },

  async 'a lock gives its data and ACL to the znodes that it creates'({ connect }) {
    const [zk, unauthorized] = [await connect(), await connect()];
    await zk.addAuth('digest', 'user:password');
    const options = { data: 'host-1', acl: client.CREATOR_ALL_ACL };
    const work = async (): Promise<void> => {
      const [znode = ''] = await zk.getEphemerals();
      expect(textOf((await zk.getData(znode)).data)).toBe('host-1');
      const refused = { code: ErrorCode.NoAuth };
      await expect(unauthorized.getData(znode)).rejects.toMatchObject(refused);
      await expect(withLock(unauthorized, '/lock', () => {})).rejects.toMatchObject(refused);
    };
    await withLock(zk, '/lock', work, options);
  },

  async 'a leader whose session expires stands again'(sessions) {
    const zk = await sessions.connect();
    expect(await getLeader(zk, '/election')).toBeNull();
    const stop = new AbortController();
    const terms: recipes.Leadership[] = [];
    const lead = async (term: recipes.Leadership): Promise<void> => {
      terms.push(term);
      await whenAborted(term.signal);
      throw new DOMException('as from a timer or a stream', 'AbortError');
    };
    const running = runForLeader(sessions.connect, '/election', lead, {
      id: 'é',
      signal: stop.signal,
    });
    await eventually(() => expect(terms).toHaveLength(1));
    await sessions.expireNewest();
    await eventually(() => expect(terms.at(-1)?.zk.state).toBe('connected'));
    expect(terms.at(-1)?.token).toBeGreaterThan(terms[0]?.token ?? 0n);
    expect(await getLeader(zk, '/election')).toBe('é');
    stop.abort();
    await running;
    expect(await getLeader(zk, '/election')).toBeNull();
  },

  async 'a leader that throws resigns'({ connect }) {
    const lead = (): Promise<void> => Promise.reject(new Error('no disk'));
    await expect(runForLeader(connect, '/election', lead)).rejects.toThrow('no disk');
    expect(await getLeader(await connect(), '/election')).toBeNull();
  },

  async 'concurrent increments each count once'({ connect }) {
    const zk = await connect();
    await zk.create('/counter');
    const values = await Promise.all([1, 2, 3, 4].map(() => increment(zk, '/counter', 2)));
    expect(values.sort()).toEqual([2, 4, 6, 8]);
    expect(await update(zk, '/counter', (data) => ` -${textOf(data)}\r\n`)).toBe(' -8\r\n');
    expect(await increment(zk, '/counter')).toBe(-7);
  },

  async 'waits that are given up share one watcher, and the last is still woken'({ connect }) {
    const [holder, zk] = [await connect(), await connect()];
    const getData = vi.spyOn(zk, 'getData');
    const { waiter } = await withLock(holder, '/lock', async () => {
      for (let count = 1; count <= 3; count++) {
        const giveUp = new AbortController();
        const attempt = withLock(zk, '/lock', () => {}, { signal: giveUp.signal });
        await eventually(() => expect(getData).toHaveResolvedTimes(count));
        giveUp.abort(new Error('gave up'));
        await expect(attempt).rejects.toThrow('gave up');
      }
      const last = withLock(zk, '/lock', () => 'held');
      await eventually(() => expect(getData).toHaveResolvedTimes(4));
      expect(new Set(getData.mock.calls.map(([, watcher]) => watcher)).size).toBe(1);
      return { waiter: last };
    });
    expect(await waiter).toBe('held');
  },

  async 'a cache leaves out what it may not read, unless that is its root'({ connect }) {
    const zk = await connect();
    await zk.addAuth('digest', 'user:password');
    await zk.create('/config');
    await zk.create('/config/private', '', { acl: client.CREATOR_ALL_ACL });
    const stop = new AbortController();
    let paths: string[] = [];
    const watching = watchTree(connect, '/config', (tree) => void (paths = [...tree.keys()]), stop);
    await eventually(() => expect(paths).toEqual(['/config']));
    await zk.create('/config/private/below');
    await zk.create('/config/public');
    await eventually(() => expect(paths).toEqual(['/config', '/config/public']));
    stop.abort();
    await watching;
    await expect(watchTree(connect, '/config/private', () => {})).rejects.toMatchObject({
      code: ErrorCode.NoAuth,
    });
  },

  async 'a member and a cache survive the expiry of their sessions'(sessions) {
    const stop = new AbortController();
    const { signal } = stop;
    const trees: recipes.CachedTree[] = [];
    const member = () => trees.at(-1)?.get('/group/one');
    const watching = watchTree(sessions.connect, '/group', (tree) => void trees.push(tree), {
      signal,
    });
    await eventually(() => expect(trees).toEqual([new Map()]));
    await sessions.expireNewest();
    await eventually(() => expect(sessions.opened).toHaveLength(3));

    const joined = joinGroup(sessions.connect, '/group', 'one', { data: 'port 1', signal });
    await eventually(() => expect(textOf(member()?.data)).toBe('port 1'));
    const firstOwner = member()?.stat.ephemeralOwner;
    await sessions.expireNewest();
    await eventually(() =>
      expect(member()?.stat.ephemeralOwner ?? firstOwner).not.toBe(firstOwner),
    );

    stop.abort();
    await Promise.all([watching, joined]);
    expect(await (await sessions.connect()).exists('/group/one')).toBeNull();
  },
};

/** Each example of the manual, after the common first lines, must print what its comments say. */
function documentedExamples(): [string, Scenario][] {
  const page = readFileSync('docs/recipes.md', 'utf8');
  const [setUp = '', ...examples] = [...page.matchAll(/^```js\n(.*?)^```/gms)].map(
    ([, code = '']) => code,
  );
  return examples.map((example) => [
    `the manual's example of ${/\{ (.*) \}/.exec(example)?.[1]}`,
    async ({ connect }) => {
      const printed: string[] = [];
      await evaluateModule(setUp + example, {
        client: { ...client, connect },
        console: { log: (value: unknown) => printed.push(String(value)) },
      });
      const promised = [...example.matchAll(/console\.log.*\/\/ (.*)/g)].map(([, text]) => text);
      expect(promised).not.toEqual([]);
      expect(printed).toEqual(promised);
    },
  ]);
}

export const SCENARIOS = [...Object.entries(BEHAVIOURS), ...documentedExamples()];
