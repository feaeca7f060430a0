import { describe, expect, it } from 'vitest';
import {
  MultiError,
  Op,
  type WatchedEvent,
  ZooKeeper,
  type ZooKeeperOptions,
} from '../../../src/client/zooKeeper.ts';
import type { PeerConfig } from '../../../src/core/config/peerConfig.ts';
import { SimEnsemble } from '../../../src/platform/sim/ensemble.ts';
import { CreateMode } from '../../../src/core/wire/createModes.ts';
import { CREATOR_ALL_ACL } from '../../../src/core/wire/dataRecords.ts';
import { ErrorCode, KeeperError } from '../../../src/core/wire/errorCodes.ts';
import { AddWatchMode, WatcherType } from '../../../src/core/wire/watchTypes.ts';

/** Thousands of writes need this long on a busy machine. */
const SLOW_TEST_LIMIT_MS = 60_000;

/** Starts real servers. Each client connects to all of them or to some. */
async function ensembleOf(participantCount: number, seed = 1, config: Partial<PeerConfig> = {}) {
  const ensemble = new SimEnsemble({ seed, participantCount, config });
  const { simulation } = ensemble;
  ensemble.startAll();
  await ensemble.untilServing();
  const client = async (
    sids: readonly number[] = [1],
    options: Partial<ZooKeeperOptions> = {},
  ): Promise<ZooKeeper> => {
    const zk = new ZooKeeper(ensemble.clientMachine().boot(), {
      addresses: sids.map((sid) => ensemble.clientAddress(sid)),
      sessionTimeoutMs: 4_000,
      maxReconnectPauseMs: 50,
      ...options,
    });
    await simulation.settle(zk.connected());
    return zk;
  };
  const settle = <T>(promise: Promise<T>): Promise<T> => simulation.settle(promise);
  const codeOf = (promise: Promise<unknown>): Promise<number> =>
    settle(
      promise.then(
        () => 0,
        (error: unknown) => {
          if (error instanceof KeeperError) return error.code;
          throw error;
        },
      ),
    );
  return { ensemble, simulation, client, settle, codeOf };
}

const text = (data: Uint8Array | null): string | null =>
  data === null ? null : new TextDecoder().decode(data);

describe('clients of a real ensemble', () => {
  it('get the zxid of the change in a watch event, which still converts to JSON', async () => {
    const { client, settle } = await ensembleOf(3);
    const zk = await client();
    const events: WatchedEvent[] = [];
    await settle(zk.exists('/a', (event) => events.push(event)));
    const { stat } = await settle(zk.create2('/a'));
    expect(events.map(({ zxid }) => zxid)).toEqual([stat.czxid]);
    expect(JSON.stringify(events)).toBe('[{"type":1,"name":"NodeCreated","path":"/a"}]');
  });

  it.for([
    { removed: 'Data', left: ['persistent', 'recursive'] },
    { removed: 'Persistent', left: ['data', 'recursive'] },
    { removed: 'PersistentRecursive', left: ['data', 'persistent'] },
  ] as const)(
    'remove the $removed watch on a path and keep the others',
    async ({ removed, left }) => {
      const { client, settle } = await ensembleOf(3);
      const zk = await client();
      const fired: string[] = [];
      const watcher = (kind: string) => (event: WatchedEvent) => {
        if (event.name === 'NodeCreated') fired.push(kind);
      };
      await settle(zk.exists('/a', watcher('data')));
      await settle(zk.addWatch('/a', AddWatchMode.PERSISTENT, watcher('persistent')));
      await settle(zk.addWatch('/a', AddWatchMode.PERSISTENT_RECURSIVE, watcher('recursive')));
      await settle(zk.removeWatches('/a', WatcherType[removed]));
      await settle(zk.create('/a'));
      expect(fired).toEqual(left);
    },
  );

  it('keep a watch that is being set while another watcher is removed', async () => {
    const { client, settle } = await ensembleOf(3);
    const zk = await client();
    const removed = () => {};
    const fired: string[] = [];
    await settle(zk.exists('/a', removed));
    await settle(
      Promise.all([
        zk.exists('/a', ({ name }) => void fired.push(name)),
        zk.removeWatches('/a', WatcherType.Data, removed),
      ]),
    );
    await settle(zk.create('/a'));
    expect(fired).toEqual(['NodeCreated']);
  });

  it('need READ permission for exists', async () => {
    const { client, settle, codeOf } = await ensembleOf(3);
    const [owner, other] = [await client(), await client()];
    await settle(owner.addAuth('digest', 'alice:secret'));
    await settle(owner.create('/a', null, { acl: CREATOR_ALL_ACL }));
    expect(await codeOf(owner.exists('/a'))).toBe(ErrorCode.Ok);
    expect(await codeOf(other.exists('/a'))).toBe(ErrorCode.NoAuth);
    expect(await settle(other.exists('/a/missing'))).toBeNull();
  });

  it('create, read, write and delete nodes', async () => {
    const { client, settle, codeOf } = await ensembleOf(3);
    const zk = await client();
    expect(await settle(zk.create('/a', 'eins'))).toBe('/a');
    expect(await codeOf(zk.create('/a'))).toBe(ErrorCode.NodeExists);
    const created = await settle(zk.create2('/a/b', null));
    expect(created).toMatchObject({ path: '/a/b', stat: { version: 0, dataLength: 0 } });
    const { data, stat } = await settle(zk.getData('/a'));
    expect(text(data)).toBe('eins');
    expect(stat).toMatchObject({ version: 0, numChildren: 1 });
    expect(await codeOf(zk.setData('/a', 'zwei', 5))).toBe(ErrorCode.BadVersion);
    expect(await settle(zk.setData('/a', 'zwei', 0))).toMatchObject({ version: 1 });
    expect(await codeOf(zk.delete('/a'))).toBe(ErrorCode.NotEmpty);
    expect((await settle(zk.getChildren('/a'))).children).toEqual(['b']);
    await settle(zk.delete('/a/b', 0));
    expect(await settle(zk.exists('/a/b'))).toBeNull();
    expect(await settle(zk.exists('/a'))).toMatchObject({ cversion: 2, numChildren: 0 });
    await settle(zk.sync('/a'));
    expect(await codeOf(zk.getData('/none'))).toBe(ErrorCode.NoNode);
  });

  it('number sequential nodes, and lose ephemeral nodes with their session', async () => {
    const { client, settle } = await ensembleOf(3);
    const [one, two] = [await client(), await client()];
    const mode = CreateMode.EPHEMERAL_SEQUENTIAL;
    expect(await settle(one.create('/e-', null, { mode }))).toBe('/e-0000000000');
    expect(await settle(one.getEphemerals())).toEqual(['/e-0000000000']);
    expect(await settle(two.exists('/e-0000000000'))).toMatchObject({
      ephemeralOwner: one.sessionId,
    });
    await settle(one.close());
    expect(await settle(two.exists('/e-0000000000'))).toBeNull();
  });

  it('apply all operations of a multi or none', async () => {
    const { client, settle } = await ensembleOf(3);
    const zk = await client();
    await settle(zk.transaction().create('/m', '0').create('/m/a').setData('/m', '1').commit());
    expect(await settle(zk.getAllChildrenNumber('/m'))).toBe(1);
    const ops = [Op.create('/m/b'), Op.check('/m', 7), Op.delete('/m/a')];
    const error = await settle(zk.multi(ops).catch((reason: unknown) => reason));
    expect(error).toBeInstanceOf(MultiError);
    expect(error).toMatchObject({ code: ErrorCode.BadVersion, path: '/m' });
    expect((await settle(zk.getChildren('/m'))).children).toEqual(['a']);
  });

  it('restrict a node to its creator', async () => {
    const { client, settle, codeOf } = await ensembleOf(3);
    const [alice, bob] = [await client(), await client()];
    await settle(alice.addAuth('digest', 'alice:wonder'));
    await settle(alice.create('/secret', 'x', { acl: CREATOR_ALL_ACL }));
    expect(await codeOf(bob.getData('/secret'))).toBe(ErrorCode.NoAuth);
    expect(text((await settle(alice.getData('/secret'))).data)).toBe('x');
    const { acl } = await settle(alice.getACL('/secret'));
    expect(acl?.[0]?.id.scheme).toBe('digest');
    await settle(alice.setACL('/secret', [{ perms: 1, id: { scheme: 'world', id: 'anyone' } }]));
    expect(text((await settle(bob.getData('/secret'))).data)).toBe('x');
    const schemes = (await settle(alice.whoAmI())).map(({ authScheme }) => authScheme);
    expect(schemes).toContain('digest');
  });

  it('receive events in order, each before the reply to the request that made it', async () => {
    const { client, settle } = await ensembleOf(3);
    const zk = await client();
    const heard: string[] = [];
    const hear = ({ name, path }: WatchedEvent): void => void heard.push(`${name} ${path}`);
    await settle(zk.exists('/w', hear));
    await settle(zk.create('/w').then(() => heard.push('created')));
    await settle(zk.getData('/w', hear));
    await settle(zk.getChildren('/w', hear));
    await settle(zk.addWatch('/w/x', AddWatchMode.PERSISTENT_RECURSIVE, hear));
    await settle(zk.create('/w/x').then(() => heard.push('child')));
    await settle(zk.setData('/w', '1').then(() => heard.push('set')));
    await settle(zk.create('/w/x/y'));
    expect(heard).toEqual([
      'NodeCreated /w',
      'created',
      'NodeCreated /w/x',
      'NodeChildrenChanged /w',
      'child',
      'NodeDataChanged /w',
      'set',
      'NodeCreated /w/x/y',
    ]);
    await settle(zk.removeWatches('/w/x'));
    await settle(zk.delete('/w/x/y'));
    expect(heard.slice(8)).toEqual(['PersistentWatchRemoved /w/x']);
  });

  it('work below a chroot', async () => {
    const { client, settle } = await ensembleOf(3);
    const whole = await client();
    await settle(whole.create('/app'));
    const zk = await client([1], { chroot: '/app' });
    expect(await settle(zk.create('/a', 'x'))).toBe('/a');
    expect((await settle(zk.getChildren('/'))).children).toEqual(['a']);
    expect(text((await settle(whole.getData('/app/a'))).data)).toBe('x');
    await settle(zk.delete('/a'));
    await expect(settle(zk.delete('/'))).rejects.toMatchObject({ code: ErrorCode.BadArguments });
    expect(await settle(whole.exists('/app'))).not.toBeNull();
    expect(text((await settle(zk.getConfig())).data)).toContain('server.1=');
  });

  it('can create, change and delete the root of their chroot like any node', async () => {
    const { client, settle, codeOf } = await ensembleOf(3);
    const whole = await client();
    await settle(whole.create('/apple', null, { mode: CreateMode.EPHEMERAL }));
    const zk = await client([1], { chroot: '/app' });
    expect(await settle(zk.create('/', 'root'))).toBe('/');
    const mode = CreateMode.EPHEMERAL_SEQUENTIAL;
    expect(await settle(zk.create('/', null, { mode }))).toBe('/0000000000');
    expect(await settle(zk.create2('/', null, { mode }))).toMatchObject({ path: '/0000000001' });
    const results = await settle(zk.multi([Op.check('/', 0), Op.create('/', null, { mode })]));
    expect(results[1]).toMatchObject({ path: '/0000000002' });
    expect([...(await settle(whole.getChildren('/'))).children].sort()).toEqual([
      'app',
      'apple',
      'zookeeper',
    ]);
    expect((await settle(zk.getChildren('/'))).children).toHaveLength(3);
    expect(await settle(zk.getAllChildrenNumber('/'))).toBe(3);
    expect(await settle(zk.setData('/', 'new'))).toMatchObject({ version: 1 });
    expect(await settle(zk.getACL('/'))).toMatchObject({ stat: { version: 1 } });
    await settle(zk.sync('/'));
    await settle(zk.transaction().delete('/0000000000').delete('/0000000001').commit());
    await settle(zk.delete('/0000000002'));
    expect(await codeOf(zk.delete('/'))).toBe(ErrorCode.BadArguments);
    expect(await codeOf(zk.multi([Op.delete('/')]))).toBe(ErrorCode.BadArguments);
    expect(text((await settle(whole.getData('/app'))).data)).toBe('new');
  });

  it('list only the ephemeral nodes in their own chroot', async () => {
    const { client, settle } = await ensembleOf(3);
    const whole = await client();
    const mode = CreateMode.EPHEMERAL;
    await settle(whole.transaction().create('/app').create('/apple', null, { mode }).commit());
    await settle(whole.create('/app/a', null, { mode }));
    const zk = await client([1], { chroot: '/app', session: whole.session });
    expect(await settle(zk.getEphemerals())).toEqual(['/a']);
  });

  it('learn which server option nodes with a TTL need', async () => {
    const { client, settle, codeOf } = await ensembleOf(3);
    const zk = await client();
    const created = zk.create('/t', null, { ttlMs: 500 });
    expect(await codeOf(created)).toBe(ErrorCode.Unimplemented);
    await expect(created).rejects.toThrow('extendedTypesEnabled=true');
    const failed = zk.multi([Op.create('/t', null, { ttlMs: 500 })]);
    await expect(settle(failed)).rejects.toThrow('extendedTypesEnabled=true');
  });

  it('learn which parent is missing when a create fails', async () => {
    const { client, settle } = await ensembleOf(3);
    const zk = await client();
    await expect(settle(zk.create('/a/b/c'))).rejects.toMatchObject({
      code: ErrorCode.NoNode,
      path: '/a/b/c',
      message: 'NoNode for /a/b/c: the parent node /a/b does not exist; create it first',
    });
    const sequential = Op.create('/queue/', null, { mode: CreateMode.PERSISTENT_SEQUENTIAL });
    await expect(settle(zk.multi([sequential]))).rejects.toThrow('the parent node /queue does not');
    await expect(settle(zk.getData('/a/b'))).rejects.toThrow('there is no such node');
    const rooted = await client([1], { chroot: '/apps/mine' });
    await expect(settle(rooted.create2('/a'))).rejects.toThrow(": the client's chroot does not");
    await expect(settle(rooted.create('/'))).rejects.toThrow("the parent of the client's chroot");
  });

  it('lose their session when they fall silent', async () => {
    const { ensemble, simulation, client, settle } = await ensembleOf(3);
    const witness = await client();
    const machine = ensemble.clientMachine();
    const silent = new ZooKeeper(machine.boot(), {
      addresses: [ensemble.clientAddress(1)],
      sessionTimeoutMs: 2_000,
      maxReconnectPauseMs: 50,
    });
    await settle(silent.create('/e', null, { mode: CreateMode.EPHEMERAL }));
    const states: string[] = [];
    silent.on('state', (state) => states.push(state));
    machine.freeze();
    await simulation.sleep(10_000);
    expect(await settle(witness.exists('/e'))).toBeNull();
    machine.thaw();
    await simulation.until(() => silent.state === 'expired', 20_000);
    expect(states.at(-1)).toBe('expired');
  });
});

describe('clients of servers that crash and return', () => {
  it('keep their session, ephemeral nodes and watches when their server dies', async () => {
    const { ensemble, simulation, client, settle } = await ensembleOf(3);
    const zk = await client([1, 2, 3]);
    const other = await client([1, 2, 3]);
    const heard: string[] = [];
    await settle(zk.create('/e', null, { mode: CreateMode.EPHEMERAL }));
    await settle(zk.exists('/w', ({ name, path }) => heard.push(`${name} ${path}`)));
    const leader = await ensemble.untilQuorum();
    ensemble.crash(leader);
    await ensemble.untilQuorum();
    await simulation.until(() => zk.state === 'connected' && other.state === 'connected', 30_000);
    await settle(other.create('/w'));
    await simulation.until(() => heard.length > 0, 10_000);
    expect(heard).toEqual(['NodeCreated /w']);
    expect(await settle(other.exists('/e'))).toMatchObject({ ephemeralOwner: zk.sessionId });
    expect(zk.state).toBe('connected');
  });

  it(
    'never lose a confirmed write, nor go back in time',
    async () => {
      const { ensemble, simulation, client, settle } = await ensembleOf(3, 7);
      const zk = await client([1, 2, 3]);
      await settle(zk.create('/n', '0'));
      const acknowledged: number[] = [];
      let stop = false;
      const writer = (async () => {
        for (let value = 1; !stop; value++) {
          try {
            await zk.setData('/n', String(value));
            acknowledged.push(value);
          } catch (error) {
            if (!(error instanceof KeeperError)) throw error;
            expect(error.code).toBe(ErrorCode.ConnectionLoss);
          }
        }
      })();
      for (const sid of [1, 2, 3]) {
        await simulation.sleep(100);
        ensemble.crash(sid);
        await simulation.sleep(600);
        ensemble.start(sid);
        await ensemble.untilServing();
      }
      await simulation.until(() => zk.state === 'connected', 30_000);
      stop = true;
      await settle(writer);
      await settle(zk.sync('/n'));
      const { data } = await settle(zk.getData('/n'));
      expect(acknowledged.length).toBeGreaterThan(100);
      expect(Number(text(data))).toBeGreaterThanOrEqual(acknowledged.at(-1) ?? 0);
    },
    SLOW_TEST_LIMIT_MS,
  );
});

it.each([
  [
    'server.4=h:1:2;3, server.5=h:4:5:observer',
    'the member line "server.5=h:4:5:observer" has no client port',
  ],
  ['server.4=server-1:2888:1;2', 'the server refused the member lines or the resulting ensemble'],
])('a refused reconfig of %s says what is known of the reason', async (joiningServers, reason) => {
  const { client, settle } = await ensembleOf(3, 1, { reconfigEnabled: true });
  const request = { joiningServers, leavingServers: null, newMembers: null, curConfigId: -1n };
  await expect(settle((await client()).reconfigure(request))).rejects.toMatchObject({
    code: ErrorCode.BadArguments,
    message: expect.stringContaining(reason),
  });
});
