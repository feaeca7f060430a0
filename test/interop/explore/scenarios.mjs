/** Small programs for `tabkeeper explore` to run: `node scenarios.mjs NAME [HOSTS]`. They keep files in the working directory. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { appendFileSync, readFileSync } from 'node:fs';
import net from 'node:net';
import { text } from 'node:stream/consumers';
import tls from 'node:tls';
import {
  AddWatchMode,
  connect,
  CreateMode,
  CREATOR_ALL_ACL,
  ErrorCode,
} from '../../../dist/node/client.js';

const [name, hosts = process.env.ZOOKEEPER_HOSTS] = process.argv.slice(2);
const [host, port] = hosts.split(/[:,]/);
const open = (options) => connect(hosts, { maxReconnectPauseMs: 20, ...options });
const openAdmin = () => connect(process.env.ZOOKEEPER_ADMIN_HOSTS);
const forever = () => new Promise(() => setInterval(() => {}, 1_000));
const retry = (task) =>
  task().catch((error) =>
    error.code === ErrorCode.ConnectionLoss ? retry(task) : Promise.reject(error),
  );

/** Counts the executions, from 1. */
function countExecution() {
  appendFileSync('executions', '.');
  return readFileSync('executions').length;
}

async function waitForChange(watch) {
  const [admin, zk] = [await openAdmin(), await open()];
  await admin.create('/config', 'old');
  await zk.sync();
  const events = [];
  await watch(zk, (event) => events.push(event));
  await admin.setData('/config', 'new');
  await retry(() => zk.sync());
  assert(events.some(({ path }) => path === '/config'));
}

const SCENARIOS = {
  async counter() {
    const [admin, zk] = [await openAdmin(), await open()];
    const read = async (client) => Number(Buffer.from((await client.getData('/n')).data));
    const increment = async () => zk.setData('/n', String((await read(zk)) + 1));
    await admin.create('/n', '0');
    await retry(increment);
    await retry(increment);
    const value = await read(admin);
    if (value === 2) return;
    console.log(`two increments give ${value}`);
    process.exitCode = 3;
  },

  async deadlock() {
    await (await openAdmin()).create('/lock');
    const turns = [];
    for (const zk of [await open(), await open()]) {
      const own = await retry(() =>
        zk.create('/lock/n-', '', { mode: CreateMode.EPHEMERAL_SEQUENTIAL }),
      );
      const queue = (await zk.getChildren('/lock')).children
        .map((child) => `/lock/${child}`)
        .sort();
      const ahead = queue[queue.indexOf(own) - 1];
      if (ahead === undefined) await zk.delete(own);
      else turns.push(new Promise((resolve) => void zk.exists(ahead, resolve)));
    }
    await Promise.all(turns);
  },

  /** The two sessions swap places in every run, and only one of them retries. */
  async swapping() {
    const roles = [
      (zk) => retry(() => zk.exists('/careful')),
      (zk) => zk.exists(`/careless-${crypto.randomUUID()}`),
    ];
    if (countExecution() % 2 === 0) roles.reverse();
    for (const role of roles) await role(await open());
  },

  async varying() {
    const [zk, execution] = [await open(), countExecution()];
    await retry(() => zk.exists(`/${'z'.repeat(execution)}`));
    if (execution === 1) await zk.getChildren('/');
  },

  async pipelined() {
    const zk = await open();
    const results = await Promise.allSettled(['/a', '/b', '/c'].map((path) => zk.create(path)));
    const { children } = await (await openAdmin()).getChildren('/');
    appendFileSync(
      'log',
      `${results.map(({ status }) => status).join()} ${children.sort().join()}\n`,
    );
  },

  /** Logs in which order a session's owner and an observer learn of its end. */
  async expiry() {
    const [admin, zk] = [await openAdmin(), await open({ sessionTimeoutMs: 3_000 })];
    const log = (line) => appendFileSync('log', `${line}\n`);
    const expired = new Promise((resolve) =>
      zk.on('state', (state) => state === 'expired' && resolve()),
    );
    await zk.create('/leader', '', { mode: CreateMode.EPHEMERAL });
    await admin.exists('/leader', () => log('deleted'));
    await zk.sync().catch(async () => {
      log('disconnected');
      await expired;
      assert.equal(await admin.exists('/leader'), null);
      log('expired');
    });
  },

  /** The admin session keeps its connection, its credentials and its watch. */
  async busyAdmin() {
    const [admin, zk] = [await openAdmin(), await open()];
    admin.on('state', (state) => assert.fail(`the admin session is ${state}`));
    await admin.addAuth('digest', 'user:password');
    const identity = await admin.whoAmI();
    const created = new Promise((resolve) => void admin.exists('/done', resolve));
    const write = { isDone: false };
    void retry(() => zk.setData('/', 'x')).then(() => (write.isDone = true));
    while (!write.isDone) await admin.setData('/', 'y');
    await admin.create('/done');
    await created;
    assert.deepEqual(await admin.whoAmI(), identity);
    appendFileSync('log', `epoch ${BigInt((await admin.exists('/done')).czxid) >> 32n}\n`);
  },

  /** Waits for a change. Only a one-time watch reports one that happened during an outage. */
  oneTimeWatch: () => waitForChange((zk, changed) => zk.getData('/config', changed)),
  persistentWatch: () =>
    waitForChange((zk, changed) => zk.addWatch('/config', AddWatchMode.PERSISTENT, changed)),

  /** A raw client that reconnects without its watch, and closes with xid 0. */
  async forgetsWatch() {
    const ints = (...values) => Buffer.from(new Int32Array(values).buffer).swap32();
    let frames;
    let socket;
    const ask = async (...parts) => {
      socket.write(Buffer.concat([ints(Buffer.concat(parts).length), ...parts]));
      return (await frames.next()).value;
    };
    const attach = (session) => {
      socket = net.connect(Number(port), host);
      frames = socket[Symbol.asyncIterator]();
      return ask(ints(0, 0, 0, 60_000), session, Buffer.of(0));
    };
    const admin = await openAdmin();
    const session = (await attach(ints(0, 0, 16, 0, 0, 0, 0))).subarray(12, 40);
    await ask(ints(1, 3, 2), Buffer.from('/a'), Buffer.of(1));
    const created = admin.create('/a');
    const { done: isDisconnected } = await frames.next();
    if (isDisconnected) await attach(session);
    await created;
    await ask(ints(0, -11));
    process.exitCode = Number(isDisconnected);
  },

  async forgetsCredentials() {
    const zk = await open();
    await zk.addAuth('digest', 'user:password');
    await zk.create('/secret', '', { acl: CREATOR_ALL_ACL });
    await zk.getData('/secret').catch(async () => (await open()).getData('/secret'));
  },

  async addresses() {
    const zk = await open();
    const config = Buffer.from((await zk.getData('/zookeeper/config')).data).toString();
    assert.equal(config.match(/(?<=;)\S+/g).join(), hosts);
    assert.match(
      await text(net.connect(Number(port), host).end('conf')),
      /maxSessionTimeout=12345/,
    );
  },

  async failsOnce() {
    const zk = await open();
    await retry(() => zk.exists('/'));
    assert.notEqual(countExecution(), 2);
  },

  async passesOnce() {
    const zk = await open();
    await retry(() => zk.exists('/'));
    assert.equal(countExecution(), 1);
  },

  async cached() {
    if (countExecution() === 1) await (await open()).exists('/');
  },

  async noisy() {
    await open();
    await new Promise((resolve) =>
      process.stdout.write(`${'x'.repeat(20_000_000)}\n\u001B[31mthe end\b\n`, resolve),
    );
    process.exitCode = 1;
  },

  adminOnly: openAdmin,

  async tls() {
    tls.connect(Number(port), host);
    await forever();
  },

  /** Ignores SIGTERM, and has a child in its own process group and one in another. */
  async stubborn() {
    process.on('SIGTERM', () => {});
    const pids = [false, true].map((detached) => spawn('sleep', ['300'], { detached }).pid);
    appendFileSync('log', `${[process.pid, ...pids].join('\n')}\n`);
    await forever();
  },

  leavesChild() {
    appendFileSync('log', `${spawn('sleep', ['300'], { stdio: 'inherit' }).pid}\n`);
  },
};

await SCENARIOS[name]();
process.exit();
