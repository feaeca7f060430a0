/**
 * The commands as release bd0756a had them: `join` on a folder that it wrote, the new options of `ensemble` and `server`, and
 * `diagnose`. Runs in a project that has the package. Do not adapt it: what fails here breaks somebody's script.
 */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, ErrorCode } from 'tabkeeper/client';
import { freePort, startCommand, withJoinedRoom } from '../11b265f/helpers.mjs';
import { readTree } from '../readTree.mjs';

const data = join(import.meta.dirname, 'data');
const installed = createRequire(import.meta.url).resolve('tabkeeper/package.json');
const program = join(installed, '../bin/tabkeeper.js');
const scratch = mkdtempSync(join(tmpdir(), 'tabkeeper-released-'));

/** A bridge shows its own ports in this znode. */
const isStored = ({ path }) => path !== '/zookeeper/config';

async function joinFolderOpens() {
  const { fragment, tree } = JSON.parse(readFileSync(join(data, 'join.json'), 'utf8'));
  const folder = join(scratch, 'join');
  cpSync(join(data, 'join'), folder, { recursive: true });
  await withJoinedRoom({ program, connect, fragment, folder }, async (zk) => {
    assert.deepEqual(JSON.parse(await readTree(zk)).filter(isStored), tree.filter(isStored));
    await zk.setData('/app', 'written by a later version');
  });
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

try {
  await joinFolderOpens();
  await ensembleTakesSettings();
  await serverHasSaslAndMonitoring();
  diagnosePrintsJson();
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
