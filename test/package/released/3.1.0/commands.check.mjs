/** The commands `ensemble`, with its HTTP routes, `server`, `diagnose` and `mark` in 3.1.0. Change it only by the changelog's upgrade steps. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deflateRawSync } from 'node:zlib';
import { connect, ErrorCode } from 'tabkeeper/client';
import { freePort, startCommand } from '../helpers.mjs';

const installed = createRequire(import.meta.url).resolve('tabkeeper/package.json');
const program = join(installed, '../bin/tabkeeper.js');
const scratch = mkdtempSync(join(tmpdir(), 'tabkeeper-released-'));

async function ensembleTakesFaults() {
  const args = ['ensemble', '--servers', '3', '--observers', '1'];
  const { match, stop } = await startCommand(program, args, /^.*\n/);
  try {
    const { connectString, faults } = JSON.parse(match[0]);
    const request = async (method, path, { body, status = 200 } = {}) => {
      const response = await fetch(faults + path, { method, body });
      const answer = await response.json();
      assert.equal(response.status, status, `${method} ${path}: ${JSON.stringify(answer)}`);
      return answer;
    };
    const zk = await connect(connectString);
    const session = `0x${zk.sessionId.toString(16)}`;
    const overview = await request('GET', '/');
    assert.equal(overview.connectString, connectString);
    assert.equal(overview.servers.map(({ address }) => address).join(), connectString);
    assert.ok(session in overview.sessions && Array.isArray(overview.faults));
    await request('POST', `/sessions/${session}/expire`);
    assert.ok(!(session in (await request('GET', '/')).sessions));
    await zk.close();

    for (const fault of ['freeze', 'thaw', 'disk/slow', 'disk/normal', 'clock/+5000']) {
      await request('POST', `/servers/4/${fault}`);
    }
    for (const body of ['partition 1 2 3 | 4', 'heal']) await request('POST', '/faults', { body });
    const before = await request('GET', '/serving');
    await request('POST', '/servers/leader/crash');
    const after = await request('GET', '/serving');
    assert.equal(after.servers[before.leader - 1].running, false);
    assert.ok(after.leader !== null && after.leader !== before.leader);
    const { error } = await request('POST', '/servers/9/freeze', { status: 400 });
    assert.equal(typeof error, 'string');
  } finally {
    await stop();
  }
}

async function ensembleDelaysClients() {
  const { match, stop } = await startCommand(program, ['ensemble', '--servers', '1'], /^.*\n/);
  try {
    const { connectString, faults } = JSON.parse(match[0]);
    const [zk, other] = [await connect(connectString), await connect(connectString)];
    const post = async (action) => {
      const response = await fetch(`${faults}/sessions/${zk.sessionId}/${action}`, {
        method: 'POST',
      });
      assert.equal(response.status, 200, await response.text());
    };
    await post('hold');
    const held = zk.create('/held');
    await other.create('/passed');
    assert.equal(await other.exists('/held'), null);
    await post('release');
    await held;

    await post('slow/100');
    const startMs = performance.now();
    await zk.exists('/');
    assert.ok(performance.now() - startMs > 150);
    await Promise.all([zk.close(), other.close()]);
  } finally {
    await stop();
  }
}

async function ensembleLosesReplies() {
  const { match, stop } = await startCommand(program, ['ensemble', '--servers', '1'], /^.*\n/);
  try {
    const { connectString, faults } = JSON.parse(match[0]);
    const zk = await connect(connectString);
    for (const loss of ['loseReply', 'loseRequest']) {
      const armed = await fetch(`${faults}/${loss}?path=/${loss}`, { method: 'POST' });
      const { failpoint } = await armed.json();
      await assert.rejects(zk.create(`/${loss}`), { code: ErrorCode.ConnectionLoss });
      assert.equal((await fetch(faults + failpoint)).status, 200);
      assert.equal((await zk.exists(`/${loss}`)) !== null, loss === 'loseReply');
    }
    await zk.close();
  } finally {
    await stop();
  }
}

async function ensembleNamesClients() {
  const { match, stop } = await startCommand(program, ['ensemble', '--servers', '1'], /^.*\n/);
  try {
    const { faults } = JSON.parse(match[0]);
    const post = async (path) => (await fetch(faults + path, { method: 'POST' })).json();
    const zk = await connect((await post('/clients/w1')).connectString);
    const { failpoint } = await post('/loseReply?client=w1');
    await assert.rejects(zk.create('/order'), { code: ErrorCode.ConnectionLoss });
    assert.equal((await fetch(faults + failpoint)).status, 200);
    await fetch(`${faults}/clients/w1/notes`, { method: 'POST', body: 'sent order 1' });
    const { report } = await (await fetch(`${faults}/report`)).json();
    assert.match(report, /noted: sent order 1/);
    await (await connect((await post('/clients/w2?server=1')).connectString)).close();
    await zk.close();
  } finally {
    await stop();
  }
}

async function ensembleTakesSettings() {
  const args = ['ensemble', '--servers', '3', '--port', '0', '--set', 'reconfigEnabled=true'];
  const { match, stop } = await startCommand(program, args, /^.*\n/);
  try {
    const { faults } = JSON.parse(match[0]);
    const response = await fetch(`${faults}/faults`, { method: 'POST', body: 'add 4' });
    assert.equal(response.status, 200, await response.text());
    assert.equal((await (await fetch(faults)).json()).servers.length, 4);
  } finally {
    await stop();
  }
}

async function serverHasSaslAndMonitoring() {
  const [port, adminPort, metricsPort] = await Promise.all([freePort(), freePort(), freePort()]);
  const [jaas, config] = [join(scratch, 'jaas.conf'), join(scratch, 'zoo.cfg')];
  writeFileSync(
    jaas,
    'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_alice="secret"; };',
  );
  const lines = [
    `dataDir=${join(scratch, 'data')}`,
    `clientPort=${port}`,
    'clientPortAddress=127.0.0.1',
    `java.security.auth.login.config=${jaas}`,
    'admin.enableServer=true',
    'admin.serverAddress=127.0.0.1',
    `admin.serverPort=${adminPort}`,
    'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
    'metricsProvider.httpHost=127.0.0.1',
    `metricsProvider.httpPort=${metricsPort}`,
  ];
  writeFileSync(config, lines.join('\n').replaceAll('\\', '/'));
  const { stop } = await startCommand(program, ['server', config], /Serving clients/);
  try {
    const logIn = (password) =>
      connect(`127.0.0.1:${port}`, { sasl: { username: 'alice', password } });
    const zk = await logIn('secret');
    assert.ok((await zk.whoAmI()).some(({ user }) => user === 'alice'));
    await zk.close();
    await assert.rejects(logIn('wrong'), { code: ErrorCode.AuthFailed });
    const answer = await fetch(`http://127.0.0.1:${adminPort}/commands/ruok`);
    assert.deepEqual(await answer.json(), { command: 'ruok', error: null });
    const metrics = await fetch(`http://127.0.0.1:${metricsPort}/metrics`);
    assert.match(await metrics.text(), /^znode_count \d/m);
  } finally {
    await stop();
  }
}

function diagnosePrintsJson() {
  const diagnose = (args, input) =>
    spawnSync(process.execPath, [program, 'diagnose', ...args], { input, encoding: 'utf8' });
  const log = [
    '2026-03-04 03:11:00,237 [myid:1] - ERROR [SyncThread:1:ZooKeeperCriticalThread@49] - Severe unrecoverable error, from thread : SyncThread:1',
    'java.io.IOException: No space left on device',
  ];
  const { status, stdout } = diagnose(['-', '--json'], `${log.join('\n')}\n`);
  const { outcome, summary, causes } = JSON.parse(stdout);
  assert.deepEqual([status, outcome, typeof summary], [0, 'found', 'string']);
  for (const field of ['kind', 'certainty', 'title', 'text', 'servers'])
    assert.ok(field in causes[0], field);
  assert.equal(diagnose([join(scratch, 'missing.log')]).status, 1);
  assert.equal(diagnose([]).status, 2);
}

function markPrintsNames() {
  const file = join(scratch, 'answers.csv');
  const run = 'tabkeeper run 1\nensemble 4 seed=7\n@0 start 1 2 3 4\n@1000 partition 1 2 | 3 4\n';
  const link = `https://lab.example/#challenge=one-cut&run=${deflateRawSync(run).toString('base64url')}`;
  writeFileSync(file, `First name,Last name,Link\nAnna,Müller,${link}\n`);
  const mark = (...args) =>
    spawnSync(process.execPath, [program, 'mark', file, '--csv', ...args], { encoding: 'utf8' });
  assert.match(mark().stdout, /^Anna Müller,One cut,solved/m);
  assert.match(mark('--name', '2').stdout, /^Müller,One cut,solved/m);
}

try {
  await ensembleTakesFaults();
  await ensembleDelaysClients();
  await ensembleLosesReplies();
  await ensembleNamesClients();
  await ensembleTakesSettings();
  await serverHasSaslAndMonitoring();
  diagnosePrintsJson();
  markPrintsNames();
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
