/** One table of scenarios, which must mean the same for `TabEnsemble` and for `Ensemble`. */

import { withLock } from '../../../src/client/recipes/recipes.ts';
import { connect, ErrorCode, Op, type ZooKeeper } from '../../../src/platform/node/client.ts';
import { Ensemble } from '../../../src/testing/ensemble.ts';
import { expect, type ServerRef, test } from '../../../src/testing/playwright/fixtures.ts';
import { built } from '../harness/built.ts';

test.use({ tabkeeperApp: built('app') });

type Maybe<T> = T | Promise<T>;
type Action = 'freeze' | 'kill' | 'stop' | 'powerOff' | 'restart' | 'promote' | 'removeServer';

/** What both classes have. `Server` is whatever their `leader()` returns. */
interface Cluster<Server> extends Record<Action, (server: Server | number) => Maybe<unknown>> {
  readonly connectString: string | (() => Promise<string>);
  leader(): Promise<Server>;
  followers(): Promise<readonly Server[]>;
  waitForQuorum(): Promise<void>;
  waitForServing(...args: Server[] | [...Server[], { timeout: number }]): Promise<void>;
  status(
    server: Server,
  ): Maybe<{ sid: number; state: string; serving: boolean; readOnly: boolean }>;
  connect(options?: { server: Server }): Promise<ZooKeeper>;
  partition(...groups: Server[][]): Maybe<void>;
  hold(from: Server, to: Server, options: { oneWay: boolean }): Maybe<void>;
  heal(): Maybe<void>;
  addServer(options: { observer: boolean }): Promise<Server>;
}

type Scenario = <Server>(cluster: Cluster<Server>) => Promise<void>;

const replacesLeaderAfter =
  (fault: Action | 'partition'): Scenario =>
  async (cluster) => {
    const former = await cluster.leader();
    const { sid } = await cluster.status(former);
    const others = await cluster.followers();
    await (fault === 'partition' ? cluster.partition([former]) : cluster[fault](sid));

    const leader = await cluster.leader();
    expect(others).toContain(leader);
    expect(await cluster.followers()).toEqual(others.filter((other) => other !== leader));
    await cluster.waitForQuorum();
    await (await cluster.connect({ server: leader })).create(`/${fault}`);

    await (fault === 'partition' ? cluster.heal() : cluster.restart(former));
    expect(await cluster.followers()).toHaveLength(2);
    expect(await (await cluster.connect({ server: former })).exists(`/${fault}`)).not.toBeNull();
  };

const SCENARIOS: Readonly<Record<string, Scenario>> = {
  'a frozen leader is replaced': replacesLeaderAfter('freeze'),
  'a partitioned leader is replaced': replacesLeaderAfter('partition'),
  'a killed leader is replaced': replacesLeaderAfter('kill'),

  'waiting for named servers skips none of them': async (cluster) => {
    const leader = await cluster.leader();
    const [victim = leader, other = leader] = await cluster.followers();
    await cluster.kill(victim);
    await cluster.waitForServing(leader, other);
    await expect(cluster.waitForServing(victim, { timeout: 200 })).rejects.toThrow(
      /waiting for server \d to serve/,
    );
    await cluster.restart(victim);
    await cluster.waitForServing(victim);
    expect(await cluster.status(victim)).toMatchObject({ serving: true });
  },

  'waiting skips a follower that is cut off or down': async (cluster) => {
    const leader = await cluster.leader();
    const [victim = leader, other] = await cluster.followers();
    for (const fault of ['hold', 'partition', 'kill', 'stop', 'powerOff'] as const) {
      if (fault === 'hold') await cluster.hold(victim, leader, { oneWay: true });
      else await (fault === 'partition' ? cluster.partition([victim]) : cluster[fault](victim));
      await cluster.waitForQuorum();
      expect(await cluster.followers(), fault).toEqual([other]);
      await cluster.heal();
      await cluster.restart(victim);
      await cluster.waitForQuorum();
      expect(await cluster.status(victim), fault).toMatchObject({ serving: true, readOnly: false });
    }
  },

  'clients have watches, multi, recipes and error codes': async (cluster) => {
    const zk = await cluster.connect();
    const seen: unknown[] = [];
    await zk.exists('/a', ({ path }) => seen.push(path));
    const application = await connect(
      typeof cluster.connectString === 'string'
        ? cluster.connectString
        : await cluster.connectString(),
    );
    await withLock(application, '/lock', () =>
      application.multi([Op.create('/a'), Op.create('/a/b')]),
    );
    await application.close();
    await expect.poll(() => seen).toEqual(['/a']);
    await expect(zk.delete('/a')).rejects.toMatchObject({ code: ErrorCode.NotEmpty });
  },

  'the result of addServer can be promoted and removed': async (cluster) => {
    const added = await cluster.addServer({ observer: true });
    expect(await cluster.status(added)).toMatchObject({ sid: 4, state: 'OBSERVING' });
    await cluster.promote(added);
    expect(await cluster.status(added)).toMatchObject({ state: 'FOLLOWING' });
    await cluster.removeServer(added);
    expect(await cluster.followers()).toHaveLength(2);
  },
};

for (const [title, scenario] of Object.entries(SCENARIOS)) {
  test(`in tabs, ${title}`, async ({ openEnsemble }) => {
    await scenario<ServerRef>(await openEnsemble({ shared: true, autoHeal: false, ui: false }));
  });

  test(`in Node, ${title}`, async () => {
    const ensemble = await Ensemble.start({ servers: 3, settings: { reconfigEnabled: true } });
    await scenario<number>(ensemble).finally(() => ensemble.close());
  });
}
