/** Uses what docs/api.md names of `tabkeeper/client` in 3.1.0. Change it only by the changelog's upgrade steps. */

import assert from 'node:assert/strict';
import {
  type ACL,
  AddWatchMode,
  type ClientInfo,
  type ClientOptions,
  type ClientState,
  connect,
  type ConnectOptions,
  type Create2Response,
  CreateMode,
  type CreateOptions,
  CREATOR_ALL_ACL,
  ErrorCode,
  EventType,
  type GetACLResponse,
  type GetChildren2Response,
  type GetDataResponse,
  type Id,
  KeeperError,
  MultiError,
  type MultiOp,
  type MultiResult,
  type NodeContent,
  Op,
  OPEN_ACL_UNSAFE,
  Perms,
  READ_ACL_UNSAFE,
  type Session,
  type Stat,
  type Transaction,
  type Watch,
  type WatchedEvent,
  type Watcher,
  WatcherType,
  ZooKeeper,
  type ZooKeeperEvents,
} from 'tabkeeper/client';
import {
  Ensemble,
  type EnsembleOptions,
  type ProbeRecord,
  type ProbeTopic,
  type ServerSettings,
  type ServerState,
  type ServerStatus,
} from 'tabkeeper/testing';

const text = (data: Uint8Array | null): string | null =>
  data === null ? null : new TextDecoder().decode(data);

const failsWith =
  (code: number): ((error: unknown) => boolean) =>
  (error) =>
    error instanceof KeeperError && error instanceof Error && error.code === code;

function constants(): void {
  const modes: readonly CreateMode[] = Object.values(CreateMode);
  assert.deepEqual(modes, [0, 1, 2, 3, 4, 5, 6]);
  assert.equal(CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL, 6);
  const all = Perms.READ | Perms.WRITE | Perms.CREATE | Perms.DELETE | Perms.ADMIN;
  assert.equal(all, Perms.ALL);
  const anyone: Id = { scheme: 'world', id: 'anyone' };
  const open: readonly ACL[] = [{ perms: 31, id: anyone }];
  assert.deepEqual(OPEN_ACL_UNSAFE, open);
  assert.deepEqual(READ_ACL_UNSAFE, [{ perms: 1, id: anyone }]);
  assert.equal(CREATOR_ALL_ACL[0]?.id.scheme, 'auth');
  assert.deepEqual([WatcherType.Children, WatcherType.Data, WatcherType.Any], [1, 2, 3]);
  assert.deepEqual([AddWatchMode.PERSISTENT, AddWatchMode.PERSISTENT_RECURSIVE], [0, 1]);
  const codes: Readonly<Record<string, number>> = ErrorCode;
  const expected = { NoNode: -101, NodeExists: -110, ConnectionLoss: -4, SessionExpired: -112 };
  for (const [name, code] of Object.entries(expected)) assert.equal(codes[name], code);
}

async function nodes(zk: ZooKeeper): Promise<void> {
  const content: NodeContent = new Uint8Array([104, 105]);
  const options: CreateOptions = { mode: CreateMode.PERSISTENT, acl: OPEN_ACL_UNSAFE };
  assert.equal(await zk.create('/a', content, options), '/a');
  const made: Create2Response = await zk.create2('/a/b', 'text');
  assert.equal(made.path, '/a/b');
  const stat: Stat | null = await zk.exists('/a/b');
  assert.deepEqual(stat, made.stat);
  assert.equal(await zk.exists('/none'), null);
  const got: GetDataResponse = await zk.getData('/a');
  assert.equal(text(got.data), 'hi');
  const changed: Stat = await zk.setData('/a', null, got.stat.version);
  assert.equal(changed.version, 1);
  assert.equal((await zk.getData('/a')).data, null);
  const listed: GetChildren2Response = await zk.getChildren('/a');
  assert.deepEqual(listed.children, ['b']);
  assert.equal(await zk.getAllChildrenNumber('/a'), 1);
  const access: GetACLResponse = await zk.getACL('/a');
  assert.deepEqual(access.acl, OPEN_ACL_UNSAFE);
  assert.equal((await zk.setACL('/a', OPEN_ACL_UNSAFE, access.stat.aversion)).aversion, 1);
  const sequential = { mode: CreateMode.EPHEMERAL_SEQUENTIAL };
  assert.match(await zk.create('/a/n-', '', sequential), /^\/a\/n-\d{10}$/);
  assert.equal((await zk.getEphemerals('/a')).length, 1);
  await zk.create('/hour', null, { mode: CreateMode.PERSISTENT_WITH_TTL, ttlMs: 3_600_000 });
  await zk.delete('/a/b', -1);
  await zk.sync();
  await zk.sync('/');
  assert.match(text((await zk.getConfig()).data) ?? '', /server\.1=/);
  await assert.rejects(zk.getData('/none'), failsWith(ErrorCode.NoNode));
  await assert.rejects(zk.create('/a'), (error: KeeperError) => error.path === '/a');
}

async function transactions(zk: ZooKeeper): Promise<void> {
  const ops: readonly MultiOp[] = [Op.create('/t', 'x'), Op.setData('/t', 'y'), Op.check('/t', 1)];
  const results: readonly MultiResult[] = await zk.multi(ops);
  assert.equal(results.length, 3);
  const transaction: Transaction = zk.transaction().create('/t/u').check('/t').setData('/t', null);
  await transaction.delete('/t/u').commit();
  const refused = zk.multi([Op.delete('/t'), Op.check('/none')]);
  await assert.rejects(
    refused,
    (error) => error instanceof MultiError && error.code === -101 && error.results.length === 2,
  );
}

async function watches(zk: ZooKeeper): Promise<void> {
  const heard: string[] = [];
  const watcher: Watcher = ({ name, path, type }: WatchedEvent) =>
    heard.push(`${name} ${path} ${type}`);
  const asked: Watch = watcher;
  const told: ZooKeeperEvents['watch'] = ({ name }) => heard.push(`told ${name}`);
  const stop = zk.on('watch', told);
  await zk.create('/w');
  await zk.getData('/w', asked);
  await zk.exists('/w', true);
  await zk.getChildren('/w', watcher);
  await zk.setData('/w', '1');
  await zk.create('/w/child');
  stop();
  await zk.addWatch('/w', AddWatchMode.PERSISTENT_RECURSIVE, watcher);
  await zk.setData('/w/child', '2');
  await zk.removeWatches('/w', WatcherType.Any, watcher);
  await zk.sync();
  assert.deepEqual(heard.slice(0, 4).sort(), [
    `NodeChildrenChanged /w ${EventType.NodeChildrenChanged}`,
    `NodeDataChanged /w ${EventType.NodeDataChanged}`,
    `NodeDataChanged /w/child ${EventType.NodeDataChanged}`,
    'told NodeDataChanged',
  ]);
}

async function sessions(connectString: string): Promise<void> {
  const options: ConnectOptions = {
    sessionTimeoutMs: 5_000,
    maxReconnectPauseMs: 100,
    connectTimeoutMs: 20_000,
  };
  const first = await connect(connectString, options);
  const states: ClientState[] = [];
  first.on('state', (state, reason: string) => states.push(reason === '' ? 'expired' : state));
  await first.addAuth('digest', 'user:password');
  const identities: readonly ClientInfo[] = await first.whoAmI();
  assert.ok(identities.some(({ authScheme, user }) => authScheme === 'digest' && user === 'user'));
  const session: Session = first.session;
  assert.equal(first.sessionId, session.sessionId);
  assert.equal(first.sessionTimeoutMs, 5_000);
  assert.equal(typeof first.lastZxid, 'bigint');
  assert.equal(first.lossReason, null);
  const next: ClientOptions = { session };
  const second = new ZooKeeper(connectString, next);
  await second.connected();
  assert.equal(second.sessionId, session.sessionId);
  assert.equal(second.state, 'connected');
  await second.close();
  await first.close();
  assert.equal(first.state, 'closed');
  assert.equal(states.at(-1), 'closed');
  const below = await connect(`${connectString}/a`);
  assert.equal(await below.create('/below'), '/below');
  await below[Symbol.asyncDispose]();
}

async function ensembles(): Promise<void> {
  const heard: ProbeRecord[] = [];
  const topics: readonly ProbeTopic[] = ['election'];
  const settings: ServerSettings = { snapCount: 1_000, extendedTypesEnabled: true };
  const options: EnsembleOptions = {
    servers: 3,
    observers: 1,
    tickTimeMs: 100,
    settings,
    timeoutMs: 30_000,
    onEvent: (record) => heard.push(record),
    topics,
  };
  const ensemble = await Ensemble.start(options);
  assert.deepEqual(ensemble.servers, [1, 2, 3, 4]);
  assert.ok(ensemble.connectString.startsWith(`${ensemble.clientAddress(1)},`));
  const zk = await ensemble.connect({ sessionTimeoutMs: 10_000 });
  await nodes(zk);
  await transactions(zk);
  await watches(zk);
  await sessions(ensemble.connectString);

  const leader = await ensemble.leader();
  ensemble.partition(
    [leader],
    ensemble.servers.filter((server) => server !== leader),
  );
  ensemble.heal();
  await ensemble.kill(leader);
  await ensemble.waitForServing();
  await ensemble.restart(leader);
  await ensemble.waitForServing(leader);
  const status: ServerStatus = ensemble.status(leader);
  const state: ServerState = status.state;
  assert.ok(['FOLLOWING', 'LEADING'].includes(state));
  const { server, running, serving, epoch, zxid, stopped } = status;
  assert.deepEqual([server, running, serving, stopped], [leader, true, true, null]);
  assert.ok(epoch > 0 && zxid.startsWith('0x') && typeof status.leader === 'number');
  await ensemble.stop(4);
  assert.equal(ensemble.status(4).running, false);
  assert.ok(heard.some(({ sid, event }) => sid === 1n && event.topic === 'election'));
  await ensemble.close();
}

export async function run(): Promise<void> {
  constants();
  await ensembles();
}

// @ts-expect-error The types are there and say so: a server's number is a number.
export const wrong = (ensemble: Ensemble): Promise<void> => ensemble.kill('1');
